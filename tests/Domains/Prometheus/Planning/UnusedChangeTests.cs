using GitOpsOperator.Domains.Prometheus.Reporting;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests the revert of a change whose pods have never started.</summary>
public sealed class UnusedChangeTests
{
    private const string One = "replicas: 1\n";
    private const string Deleting = "persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}";

    [Theory]
    [InlineData(One, One + "retention: 20d")]
    [InlineData(One + "retentionSize: 100MB", One + "retentionSize: 200MB")]
    [InlineData(One, One + "version: v3.6.0")]
    [InlineData(One + "storage: {emptyDir: {}}", One)]
    [InlineData(One + Deleting, Deleting)]
    public async Task Revert_converges_without_an_approval(string before, string after)
    {
        var live = await FailChangeAsync(Desired(before), Desired(after));

        var (end, _) = Walk(Desired(before), live);

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(before), end));
    }

    [Fact]
    public async Task Refused_pod_is_the_reported_cause_and_only_the_recorded_retention_is_protected()
    {
        var live = await FailChangeAsync(Desired(One), Desired(One + "retention: 20d"));
        live = live with { Shards = [live.Shards[0] with { Replicas = [], Set = live.Shards[0].Set! with { PodRefusal = "over quota" } }] };
        var shorter = Desired(One + "retention: 5d");

        var report = PrometheusReport.Create(shorter, live, PrometheusPlanner.DecideNext(shorter, live), note: null);

        Assert.EndsWith(": over quota", report.Outage!.Message, StringComparison.Ordinal);
        Assert.Contains("from 15d to 5d", report.Blocker!.Reason, StringComparison.Ordinal);
        Assert.Empty(new PrometheusComparison(Desired(One), live, Hashes).Losses);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Retention_that_an_unresponsive_or_evicted_peer_may_have_run_needs_an_approval(bool isEvicted)
    {
        var live = await FailChangeAsync(Desired(), Desired("retention: 20d"));

        live = live.With(0, 0, replica => replica.AsUnresponsive() with { HasNeverStarted = isEvicted });

        Assert.Equal("20d", Assert.Single(new PrometheusComparison(Desired(), live, Hashes).Losses).Before);
    }

    /// <summary>Returns the state in which all pods have the change, the last pod cannot start, and Git has the revert.</summary>
    private static async Task<PrometheusLive> FailChangeAsync(PrometheusDesired before, PrometheusDesired after)
    {
        var shard = (await RunningAsync(after)).Shards[0];
        var retention = after.Retention;
        var set = shard.Set! with
        {
            Arguments = [$"--storage.tsdb.retention.time={retention.TimeText}", $"--storage.tsdb.retention.size={retention.SizeText}"],
        };
        set = retention.SizeText is null ? set with { Arguments = [set.Arguments[0]] } : set;
        var live = await RunningAsync(before) with { Shards = [shard with { Set = set }], ReachedHash = null };
        return await live.With(0, after.Replicas - 1, AsUnschedulable).SeenByAsync(before);
    }

    private static ReplicaLive AsUnschedulable(ReplicaLive replica) =>
        replica.AsUnresponsive() with
        {
            Running = false,
            HasNeverStarted = true,
            IsFailing = true,
            NotReadyReason = "Unschedulable",
        };
}
