using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Operator.Tests.Outputs.StatusBranch;

public sealed class StatusSubjectTests
{
    private static readonly ClusterReport Down = Create("z") with { Conditions = [new(Condition.Unavailable, true, "Down", "no pod")] };

    [Fact]
    public void Subject_names_the_most_important_event_of_all_clusters()
    {
        ClusterReport[] reports =
        [
            Create("a") with
            {
                Blocker = new(ChangeControlBlockers.WaveNotStarted, "it waits", "Wait"),
            },
            Create("b") with
            {
                CurrentStep = "restart b-0",
            },
            Create("c") with
            {
                Blocker = new(ChangeControlBlockers.RolloutStopped, "b failed", "Revert"),
            },
            Create("d") with
            {
                Conditions = [new(HealthCheck.Rules.Type, false, "RulesFailing", "a rule fails")],
            },
            Down,
        ];

        Assert.Equal(
            [
                "status(etcd/b): summary; restart b-0 (and 1 other cluster)",
                "status(etcd/c): rollout-stopped: b failed; summary (and 2 other clusters)",
                "status(etcd/d): a rule fails; summary (and 3 other clusters)",
                "status(etcd/z): Unavailable: no pod; summary (and 4 other clusters)",
            ],
            Enumerable.Range(2, 4).Select(count => StatusSubject.Format(reports[..count], key => Create(key.Name), hasNewSyncError: false))
        );
    }

    [Fact]
    public void Only_a_new_outage_hides_a_sync_error()
    {
        Assert.Equal(StatusSubject.SyncFailure, StatusSubject.Format([Down], _ => Down, hasNewSyncError: true));
        Assert.Contains("no pod", StatusSubject.Format([Down], _ => null, hasNewSyncError: true), StringComparison.Ordinal);
    }

    private static ClusterReport Create(string name) =>
        new()
        {
            Cluster = new("etcd", "default", name),
            Desired = "1 member",
            Phase = ClusterPhase.Converged,
            Summary = "summary",
        };
}
