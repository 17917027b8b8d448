using LibGit2Sharp;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>
/// Team A and an outside contributor exceed the disk and memory budgets. The operator rejects their changes without affecting other users.
/// </summary>
[Tier(Tier.Long)]
public sealed class TenantBudgetTests
{
    private const string Disk = "limits.diskBytes";
    private const string Memory = "limits.memoryBytes";

    /// <summary>Limits that allow one team 14 MiB of memory for manifests (160 clusters) and less than 1 MiB of disk space.</summary>
    private static LimitsConfiguration Small => new() { DiskBytes = 1 << 20, MemoryBytes = 64 << 20 };

    [Fact]
    public async Task Tenant_over_its_budget_is_rejected_without_affecting_the_other_tenant()
    {
        await using var world = await StartAsync(limits: Small);
        await world.BeginsAsync(TeamA, "orders");

        world.Commit(TeamA, ("many.yaml", Toys("many", 200)));
        await RefusedAsync(world, "clusters: 201", Memory);
        Assert.Null(world.Report(TeamA, "many-0", "toy"));
        await world.TeamBIsServedAsync();

        world.Commit(TeamA, ("many.yaml", null), ("mended.yaml", Cluster("mended", TeamA)));
        await world.BeginsAsync(TeamA, "mended");

        world.Commit(TeamA, Noise());
        await RefusedAsync(world, "not enough disk space", Disk);
        await world.TeamBIsServedAsync();
    }

    [Fact]
    public async Task Oversized_fork_pull_requests_are_rejected_without_affecting_either_tenant()
    {
        await using var world = await StartAsync(limits: Small);
        await world.BeginsAsync(TeamA, "orders");
        var comments = string.Concat(Enumerable.Repeat("# Nothing but comments.\n", 40_000));

        world.Propose(1, fork: true, Noise());
        world.Propose(2, fork: true, [.. Enumerable.Range(0, 20).Select(number => ($"{number}.yaml", (string?)comments))]);

        // Each of these pull requests fits in the team's budget, but together they would exhaust it.
        for (var number = 3; number < 8; number++)
        {
            world.Propose(number, fork: true, ($"{number}.yaml", Toys($"of-{number}", 250)));
        }

        Assert.Contains(Disk, await world.CommentAsync(1), StringComparison.Ordinal);
        Assert.Contains(Memory, await world.CommentAsync(2), StringComparison.Ordinal);
        var others = await Task.WhenAll(Enumerable.Range(3, 5).Select(number => world.CommentAsync(number)));
        Assert.InRange(others.Count(comment => comment.Contains(Memory, StringComparison.Ordinal)), 1, 4);

        world.Propose(8, fork: false, ("own.yaml", ToyCluster("own", TeamA)));
        Assert.Contains("Safe: 1 step", await world.CommentAsync(8), StringComparison.Ordinal);
        world.Commit(TeamA, ("more.yaml", Cluster("more", TeamA)));
        await world.BeginsAsync(TeamA, "more");
        await world.TeamBIsServedAsync();
    }

    [Fact]
    public async Task Oversized_status_branch_blocks_only_its_own_tenant()
    {
        await using var world = await StartAsync(limits: Small, prepare: FillStatusBranch);

        await OperatorWorld.UntilAsync(
            () => Task.FromResult($"{world.Report(TeamA, "orders")}".Contains(Memory, StringComparison.Ordinal)),
            () => $"the status names the limit: {world.Report(TeamA, "orders")}"
        );
        await world.TeamBIsServedAsync();
    }

    private static void FillStatusBranch(TenantWorld world)
    {
        using var bare = new Repository(world.RepositoryA.Bare);
        var large = bare.ObjectDatabase.Write<Blob>([.. Enumerable.Repeat((byte)'x', 1 << 20)]);
        var files = Enumerable
            .Range(0, 60)
            .Aggregate(new RawTree(bare), (tree, number) => tree.Entry("100644", $"{number:D2}.yaml", large));
        new RawTree(bare).Entry("40000", "status", files.Write()).Commit("refs/heads/gitops-status/default");
    }

    private static Task RefusedAsync(TenantWorld world, params string[] words) =>
        OperatorWorld.UntilAsync(
            () => Task.FromResult(words.All(word => world.ErrorOfA?.Contains(word, StringComparison.Ordinal) == true)),
            () => $"the error says {string.Join(" and ", words)}: {world.ErrorOfA}"
        );

    private static string Toys(string prefix, int count) =>
        string.Join("\n---\n", Enumerable.Range(0, count).Select(number => ToyCluster($"{prefix}-{number}", TeamA)));

    /// <summary>Returns files with 1 MiB of random data, which compression cannot reduce.</summary>
    private static (string Path, string? Content)[] Noise()
    {
        var random = new Random(1);
        var bytes = new byte[64 * 1024];
        return
        [
            .. Enumerable
                .Range(0, 16)
                .Select(number =>
                {
                    random.NextBytes(bytes);
                    return ($"{number}.txt", (string?)Convert.ToBase64String(bytes));
                }),
        ];
    }
}
