using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>What has become of a cluster since it was changed.</summary>
internal enum ClusterOutcome
{
    /// <summary>It is being changed, waits for somebody or something, or was not looked at yet.</summary>
    UnderWay,

    /// <summary>It is as desired, and all of it is healthy.</summary>
    Healthy,

    /// <summary>It cannot go on.</summary>
    Failed,

    /// <summary>Git says that nothing of it is to be changed: nobody waits for it.</summary>
    SwitchedOff,
}

/// <summary>Judges a cluster by its report, whatever its domain.</summary>
internal static class ClusterOutcomes
{
    /// <summary>What holds a cluster back that nothing is wrong with.</summary>
    private static readonly BlockerRule[] Waits =
    [
        AdmissionBlockers.OperatorStopped,
        AdmissionBlockers.MaintenanceWindow,
        AdmissionBlockers.TooManyAtOnce,
        AdmissionBlockers.WaveNotBegun,
        AdmissionBlockers.RolloutStopped,
        AdmissionBlockers.TooManyChanged,
        ReconcileBlockers.DocumentUnusable,
        ReconcileBlockers.DocumentUnread,
        ReconcileBlockers.NeedsApproval,
        ReconcileBlockers.Waiting,
        ReconcileBlockers.PassFailed,
    ];

    /// <param name="report">Null where it was not looked at since it was changed.</param>
    /// <returns>The outcome, and since when it is that; null where that is not known.</returns>
    public static (ClusterOutcome Outcome, DateTimeOffset? Since) FromReport(ClusterReport? report) =>
        report switch
        {
            { Phase: ClusterPhase.Converged } when report.Members.All(member => member.Healthy) => (
                ClusterOutcome.Healthy,
                report.Members.Select(member => member.Since).Append(report.Since).Max()
            ),
            { Phase: ClusterPhase.Blocked or ClusterPhase.Refused, Blocker: { Approval: null } blocker }
                when !Waits.Contains(blocker.Kind) => (ClusterOutcome.Failed, report.BlockedSince),
            _ => (ClusterOutcome.UnderWay, null),
        };
}
