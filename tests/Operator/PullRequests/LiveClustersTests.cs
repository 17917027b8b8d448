using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Operator.Tests.PullRequests;

/// <summary>Tests how a pull request review reads the live cluster state.</summary>
public sealed class LiveClustersTests
{
    private const string Account = "team-a/deployer";

    /// <summary>
    /// Otherwise, data that the review read with broader permissions would become available to the cluster's reconcile loop.
    /// </summary>
    [Fact]
    public async Task Review_impersonates_the_service_account_of_its_repository()
    {
        string? requested = null;
        var domain = new RecordingDomain
        {
            Plans = cluster =>
            {
                requested = Impersonation.Account;
                return new(cluster, "", "c0ffee05", [], [], default, [], PlanVerdict.NothingToDo, null) { Noun = "member" };
            },
        };
        await using var supervisor = new ClusterSupervisor([domain], new(), new(), Shard.Unsharded, _ => { });
        var state = new OperatorState(
            LeadershipState.CreateAlwaysActive(TimeProvider.System),
            new([new("platform", "https://git.example/a.git")])
        );
        var document = Assert.Single(
            new ManifestReader([new EtcdClusterKind()]).Read([new("orders.yaml", "blob", Encoding.UTF8.GetBytes(Orders))]).Manifests
        );

        await new LiveClusters([domain], supervisor, state, "platform", Account).PlanAsync(
            document,
            new("https://git.example/a.git", "c0ffee05"),
            TestContext.Current.CancellationToken
        );

        Assert.Equal(Account, requested);
        Assert.Null(Impersonation.Account);
    }

    /// <summary>
    /// The report's commit does not reveal that it is stale, because a merge that changes only rules does not update that commit.
    /// </summary>
    [Fact]
    public async Task Stale_report_is_ignored_while_a_newer_one_is_pending()
    {
        var cluster = new ClusterKey("prometheus", "default", "main");
        var state = new OperatorState(
            LeadershipState.CreateAlwaysActive(TimeProvider.System),
            new([new("platform", "https://git.example/a.git")])
        );
        await using var supervisor = new ClusterSupervisor([], new(), state.Clusters, Shard.Unsharded, _ => { });
        var clusters = new LiveClusters([], supervisor, state, "platform");
        state.Clusters.StoreReport("platform", ClusterReport.CreateUnobserved(cluster, "c0ffee05"));
        Assert.NotNull(clusters.FindReport(cluster));

        state.Clusters.MarkReportPending(cluster);

        Assert.Null(clusters.FindReport(cluster));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Review_notes_that_a_cluster_of_another_shard_was_not_checked(int index)
    {
        const string Url = "https://git.example/a.git";
        var shard = new Shard(index, 2);
        var state = new OperatorState(LeadershipState.CreateAlwaysActive(TimeProvider.System), new([new("platform", Url)]));
        await using var supervisor = new ClusterSupervisor([], new(), state.Clusters, shard, _ => { });
        var document = Assert.Single(
            new ManifestReader([new EtcdClusterKind()]).Read([new("orders.yaml", "blob", Encoding.UTF8.GetBytes(Orders))]).Manifests
        );
        var reviewer = new Reviewer(
            Url,
            DriftMode.Correct,
            new([], TimeProvider.System),
            new(0),
            new(new([], 0), _ => new Dictionary<ClusterKey, ClusterManifest>(), null),
            new LiveClusters([new RecordingDomain()], supervisor, state, "platform"),
            proposals: null!,
            new(previewer: null, registries: null, TimeProvider.System),
            NullLogger<Reviewer>.Instance
        );
        var proposal = new Proposal(
            "c0ffee04",
            "c0ffee05",
            1,
            [new(document.Key, "orders.yaml", ManifestChangeKind.Added, [], document)],
            [],
            0,
            null
        );

        var (_, review) = await reviewer.ReviewAsync(proposal, ReviewOptions.Local, TestContext.Current.CancellationToken);
        var comment = ReviewMarkdown.Render(review, 10_000);

        Assert.Equal(!shard.Contains(document.Key), comment.Contains("Not checked: whether this repository may", StringComparison.Ordinal));
    }

    private const string Orders = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders}
        spec: {size: 3, version: 3.5.33, storage: {size: 1Gi}}
        """;
}
