using GitOpsOperator.Reconcile.Engine.Loop;

namespace GitOpsOperator.Operator.ChangeControl;

/// <summary>
/// Decides whether the operator may run a step on a cluster. The checks run in this order: the stop annotation, the maintenance windows and
/// the concurrency limit. A repair does not wait for a maintenance window, and neither does a change that has already started.
/// A superseded manifest has the same effect as a closed window.
/// </summary>
/// <param name="findStop">Returns the reason why a user stopped the operator, or null if the operator is not stopped.</param>
/// <param name="findWindows">
/// Returns the maintenance windows of the cluster's repository, or null if no repository owns the cluster.
/// </param>
/// <param name="changes">The signal to notify when a postponed step may be able to run.</param>
internal sealed class OperatorChangeControl(
    Func<Denied?> findStop,
    DisruptionLimiter limiter,
    Func<ClusterKey, MaintenanceWindows?> findWindows,
    ChangeSignal changes
) : IChangeControl
{
    public ChangeSignal Changes => changes;

    public Denied? ReserveSlotOrDeny(StepRequest step)
    {
        if (findStop() is { } stopDenial)
        {
            return stopDenial;
        }

        if (!step.Disruptive)
        {
            return null;
        }

        var skipsStartChecks = step.Urgent || HasStarted(step);
        if (!skipsStartChecks && FindStartDenial(step) is { } denial)
        {
            return denial;
        }

        var waitReason = limiter.AcquireOrExplainWait(step.Cluster, step.Urgent);
        return waitReason is null ? null : new(ChangeControlBlockers.TooManyAtOnce, waitReason, Remediation: null);
    }

    public void RenewSlot(ClusterKey cluster) => limiter.Renew(cluster);

    public void ReleaseSlot(ClusterKey cluster) => limiter.Release(cluster);

    private bool HasStarted(StepRequest step) => step.HasStarted ?? limiter.IsChanging(step.Cluster);

    private Denied? FindStartDenial(StepRequest step) => step.SupersededDenial ?? findWindows(step.Cluster)?.FindDenial(step.Cluster);
}
