using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.Rollouts;

internal enum ClusterOutcome
{
    /// <summary>The cluster is being updated, is waiting, or has not been reconciled yet.</summary>
    InProgress,

    /// <summary>The cluster has converged, and all of its members are healthy.</summary>
    Healthy,

    /// <summary>The cluster cannot complete the change.</summary>
    Failed,
}

/// <summary>Derives a cluster's rollout outcome from its report. The same logic applies to every domain.</summary>
internal static class ClusterOutcomes
{
    /// <summary>The blockers that delay a cluster but do not count as a rollout failure.</summary>
    private static readonly BlockerRule[] DelayRules =
    [
        ChangeControlBlockers.OperatorStopped,
        ChangeControlBlockers.MaintenanceWindow,
        ChangeControlBlockers.TooManyAtOnce,
        ChangeControlBlockers.WaveNotStarted,
        ChangeControlBlockers.RolloutStopped,
        ChangeControlBlockers.TooManyChanged,
        ReconcileBlockers.ManifestUnusable,
        ReconcileBlockers.ManifestUnread,
        ReconcileBlockers.NeedsApproval,
        ReconcileBlockers.Waiting,
        ReconcileBlockers.PassFailed,
    ];

    /// <param name="report">The cluster's report, or null if the cluster has not been reconciled since the change.</param>
    /// <returns>The outcome and the time when it was reached. The time is null if it is unknown.</returns>
    public static (ClusterOutcome Outcome, DateTimeOffset? Since) FromReport(ClusterReport? report)
    {
        // In report mode, the report-only blocker hides whether the manifest was accepted, so being at rest is not enough.
        if (report is { Phase: ClusterPhase.Converged, Outage: null } && report.Members.All(member => member.Healthy))
        {
            var healthySince = report.Members.Select(member => member.Since).Append(report.Since).Max();
            return (ClusterOutcome.Healthy, healthySince);
        }

        var isStopped = report is { Phase: ClusterPhase.Refused } or { Phase: ClusterPhase.Blocked, Wait.UnboundClaim: null };
        if (isStopped && report?.Blocker is { } blocker && IsFailureBlocker(blocker))
        {
            return (ClusterOutcome.Failed, report.BlockedSince);
        }

        return (Outcome: ClusterOutcome.InProgress, Since: null);
    }

    private static bool IsFailureBlocker(Blocker blocker) => blocker.Approval is null && !DelayRules.Contains(blocker.Kind);

    /// <summary>Returns whether a cluster cannot reach its current spec without a fix or an approval.</summary>
    public static bool IsBlocked(ClusterReport? report)
    {
        if (report is { Phase: ClusterPhase.Blocked or ClusterPhase.Refused, IsAtRest: false, Blocker: { } blocker })
        {
            return blocker.Kind == ReconcileBlockers.NeedsApproval || !DelayRules.Contains(blocker.Kind);
        }

        return false;
    }
}
