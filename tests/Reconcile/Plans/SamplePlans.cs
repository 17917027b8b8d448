namespace GitOpsOperator.Reconcile.Tests.Plans;

internal static class SamplePlans
{
    public static readonly ClusterKey Cluster = new("etcd", "shop", "orders");
    public static readonly PlannedStep Restart = new('~', "Restart", "orders-0", "restart orders-0", [], "", RiskClass.None, "undo", false);
    public static readonly Blocker Approval = new(ReconcileBlockers.NeedsApproval, "it loses data", "Approve it") { Approval = "digest" };
    public static readonly Blocker Shrinking = new(ReconcileBlockers.StorageChange, "volumes cannot shrink", "Revert it");
    public static readonly Blocker Wait = new(ReconcileBlockers.Waiting, "waiting for a pod", "Wait");

    public static readonly PlanForecast Change = new(Cluster, "", "", [], [Restart], default, [], PlanVerdict.Changes, Stop: null)
    {
        Noun = "member",
    };

    public static readonly PlanForecast Idle = Change with { Steps = [], Verdict = PlanVerdict.NothingToDo };

    public static PlanForecast StopAt(Blocker blocker, PlanVerdict verdict = PlanVerdict.Waits) =>
        Change with
        {
            Verdict = verdict,
            Stop = blocker,
        };
}
