using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Loop;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Simulates how the operator's admission stage enforces the maintenance window for one cluster.</summary>
internal sealed class SimulatedWindow : IChangeControl
{
    private static readonly BlockerRule Closed = new("maintenance-window");

    private bool _isChanging;

    public bool IsOpen { get; private set; } = true;

    public ChangeSignal Changes { get; } = new();

    public void Set(bool isOpen)
    {
        IsOpen = isOpen;
        Changes.Notify();
    }

    /// <summary>Clears the in-memory state about changes in progress, as an operator restart does.</summary>
    public void Forget() => _isChanging = false;

    public Denied? ReserveSlotOrDeny(StepRequest step)
    {
        if (!step.Disruptive || step.Urgent)
        {
            return null;
        }

        if (!IsOpen && !(step.HasStarted ?? _isChanging))
        {
            return new(Closed, "nothing that serves is restarted before the window", "It resumes automatically then");
        }

        _isChanging = true;
        return null;
    }

    public void RenewSlot(ClusterKey cluster) { }

    public void ReleaseSlot(ClusterKey cluster) => _isChanging = false;
}
