using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Operator.Tests.Clusters;

public sealed class ClusterSupervisorTests
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");

    /// <summary>Otherwise, <c>sync</c> would exit in the middle of a change.</summary>
    [Fact]
    public async Task Supervisor_is_not_idle_while_a_cluster_is_progressing_or_its_last_pass_failed()
    {
        var seen = ClusterReport.CreateUnobserved(Orders, revision: null);

        Assert.True(await IsIdleAsync(seen));
        Assert.False(await IsIdleAsync(seen.WithFailure(new TimeoutException("no answer"))));
        Assert.False(await IsIdleAsync(seen with { Phase = ClusterPhase.Progressing }));
    }

    /// <summary>Otherwise, <c>wait</c> would report the cluster as converged at a rejected commit.</summary>
    [Fact]
    public async Task Report_of_a_kept_cluster_is_pending_until_the_next_observation()
    {
        var known = new ClusterReportStore();
        await using var clusters = new ClusterSupervisor([new RecordingDomain()], new(), known, Shard.Unsharded, _ => { });
        known.StoreReport("platform", ClusterReport.CreateUnobserved(Orders, revision: null) with { Phase = ClusterPhase.Converged });

        clusters.KeepAcceptedManifest(Orders, "platform", new ManifestRevision("https://git.example/platform.git", ""));

        Assert.True(known.IsPending(Orders));
    }

    private static async Task<bool> IsIdleAsync(ClusterReport report)
    {
        await using var clusters = new ClusterSupervisor([new RecordingDomain { Report = report }], new(), new(), Shard.Unsharded, _ =>
        { });
        clusters.KeepAcceptedManifest(Orders, "platform", new ManifestRevision("https://git.example/platform.git", ""));
        return clusters.IsIdle;
    }
}
