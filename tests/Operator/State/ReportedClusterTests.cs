namespace GitOpsOperator.Operator.Tests.State;

/// <summary>Tests how the status lists manifests that were never accepted.</summary>
public sealed class ReportedClusterTests
{
    [Fact]
    public void Invalid_new_cluster_is_listed_as_refused_but_an_invalid_rule_is_not_listed()
    {
        var state = new OperatorState(
            LeadershipState.CreateAlwaysActive(TimeProvider.System),
            new([new("platform", "https://git.example/a.git")])
        );
        Finding[] errors = [Error(new("etcd", "default", "orders")), Error(new("prometheusrule", "default", "alerts"))];
        state.Repositories.PublishPollResult(
            state.Repositories["platform"] with
            {
                Report = new("platform", "c0ffee05", null, [.. errors]),
            }
        );

        var report = Assert.Single(ReportedCluster.ListAll(state)).Report;

        Assert.Equal(("etcd/orders", ClusterPhase.Refused), ($"{report.Cluster}", report.Phase));
        Assert.Equal([$"{errors[0]}"], report.Findings);
    }

    [Fact]
    public void Rejected_manifest_adds_no_duplicate_row_for_a_cluster_of_another_repository()
    {
        var main = new ClusterKey("alertmanager", "monitoring", "main");
        var state = new OperatorState(
            LeadershipState.CreateAlwaysActive(TimeProvider.System),
            new([new("shop", "https://git.example/a.git"), new("platform", "https://git.example/b.git")])
        );
        state.Repositories.PublishPollResult(state.Repositories["shop"] with { Report = new("shop", "c0ffee05", null, [Error(main)]) });

        // The cluster has not been observed yet, as is the case after a restart.
        state.Clusters.MarkManagedAndRemoveOldReports("platform", main);

        Assert.Equal("platform", Assert.Single(ReportedCluster.ListAll(state)).Repository);
    }

    private static Finding Error(ClusterKey subject) =>
        new(FindingSeverity.Error, new($"{subject.Name}.yaml", 4, 1), "spek", "unknown field", "unknown-field", subject);
}
