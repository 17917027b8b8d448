using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Admission;

/// <summary>
/// Decides whether a step may run. It checks the stop switch first, then the maintenance windows, and then the concurrency limit. Repairs
/// and changes that have already started do not wait for a maintenance window.
/// </summary>
/// <param name="stopped">Returns the reason for a manual stop, or null if the operator is not stopped.</param>
/// <param name="windowsOf">Returns the windows of the repository that owns a cluster, or null if no repository owns it.</param>
/// <param name="changes">The signal that is notified when a postponed step may be able to run.</param>
internal sealed class OperatorAdmission(
    Func<Denied?> stopped,
    DisruptionLimiter limiter,
    Func<ClusterKey, MaintenanceWindows?> windowsOf,
    ChangeSignal changes
) : IAdmission
{
    public ChangeSignal Changes => changes;

    public Denied? Ask(StepRequest step)
    {
        if (stopped() is { } everything)
        {
            return everything;
        }

        if (!step.Disruptive)
        {
            return null;
        }

        var waitsForWindow = !step.Urgent && !step.HasBegun && !limiter.IsChanging(step.Cluster);
        if (waitsForWindow && windowsOf(step.Cluster)?.State(step.Cluster) is { } closed)
        {
            return closed;
        }

        return limiter.TryAcquire(step.Cluster, step.Urgent) is { } wait ? new(AdmissionBlockers.TooManyAtOnce, wait, null) : null;
    }

    public void Renew(ClusterKey cluster) => limiter.Renew(cluster);

    public void Release(ClusterKey cluster) => limiter.Release(cluster);
}
