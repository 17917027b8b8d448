using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

/// <summary>Covers a memory limit below the 300 MiB that a cache holds.</summary>
public sealed class CacheMemoryTests
{
    private const string Limit = "resources: {limits: {memory: 128Mi}}";

    [Theory]
    [InlineData(1, "size: 2Gi")]
    [InlineData(3, "size: 2Gi")]
    [InlineData(1, "ephemeral: true")]
    [InlineData(3, "ephemeral: true")]
    public void Lower_limit_takes_one_commit_and_one_approval(int size, string storage)
    {
        string[] fields = [$"size: {size}", $"storage: {{{storage}}}", "config: {maxmemory-policy: allkeys-lru}"];
        var (live, smaller) = (Converge(Desire(fields)), Desire([.. fields, Limit]));
        var waiting = Simulate(smaller, live);
        var approved = smaller.Approve(waiting.Stop!.Approval!);

        Assert.Empty(waiting.Actions);
        Assert.Null(Simulate(approved, live).Stop);
        Assert.All(RunUntil<RestartMember>(approved, live).Members, member => Assert.InRange(member.Server!.UsedMemory, 1, 77 << 20));
    }

    [Theory]
    [InlineData("size: 2Gi")]
    [InlineData("ephemeral: true")]
    public void Restart_waits_for_the_evictions_and_is_refused_if_they_end_too_early(string storage)
    {
        string[] fields = [$"storage: {{{storage}}}", "config: {maxmemory-policy: volatile-lru}"];
        var (live, smaller) = (Converge(Desire(fields)), Desire([.. fields, Limit]));
        var approved = smaller.Approve(smaller.Decide(live).Blocker!.Approval!);
        ValkeyLive Observe(bool isFull) =>
            RunUntil<RestartMember>(approved, live).WithServer(0, server => server with { UsedMemory = 200 << 20, IsFull = isFull });

        Assert.IsType<Decision<ValkeyStep>.Progress>(approved.Decide(Observe(isFull: false)));
        Assert.Equal(ValkeyBlockers.MemoryLimit, approved.Decide(Observe(isFull: true)).Blocker?.Kind);
        Assert.Null(Simulate(Desire(fields), Observe(isFull: true)).Stop);
    }
}
