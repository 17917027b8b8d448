using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Admission;

/// <summary>
/// Decides whether the operator may run a step on a cluster. The checks run in this order: the stop annotation, the maintenance windows and
/// the concurrency limit. A repair does not wait for a maintenance window, and neither does a change that has already started.
/// A superseded manifest has the same effect as a closed window.
/// </summary>
/// <param name="stopped">Returns the reason why a user stopped the operator, or null if the operator is not stopped.</param>
/// <param name="windowsOf">Returns the maintenance windows of the cluster's repository, or null if no repository owns the cluster.</param>
/// <param name="changes">The signal to notify when a postponed step may be able to run.</param>
internal sealed class OperatorAdmission(
    Func<Denied?> stopped,
    DisruptionLimiter limiter,
    Func<ClusterKey, MaintenanceWindows?> windowsOf,
    ChangeSignal changes
) : IAdmission
{
    public ChangeSignal Changes => changes;

    public Denied? Admit(StepRequest step)
    {
        if (stopped() is { } everything)
        {
            return everything;
        }

        if (!step.Disruptive)
        {
            return null;
        }

        var waitsForWindow = !step.Urgent && !(step.HasBegun ?? limiter.IsChanging(step.Cluster));
        if (waitsForWindow && (step.Superseded ?? windowsOf(step.Cluster)?.State(step.Cluster)) is { } closed)
        {
            return closed;
        }

        return limiter.TryAcquire(step.Cluster, step.Urgent) is { } wait ? new(AdmissionBlockers.TooManyAtOnce, wait, null) : null;
    }

    public void Renew(ClusterKey cluster) => limiter.Renew(cluster);

    public void Release(ClusterKey cluster) => limiter.Release(cluster);
}
