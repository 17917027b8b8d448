using GitOpsOperator.Reconcile.Loop;

namespace GitOpsOperator.Servers.Steps;

/// <summary>Determines whether a disruptive step must wait for a maintenance window.</summary>
public static class ServerAdmission
{
    /// <returns>The values of <see cref="StepRequest.Urgent"/> and <see cref="StepRequest.HasBegun"/> for the step.</returns>
    public static (bool Urgent, bool? HasBegun) Classify(ServerStep step) =>
        step.Purpose switch
        {
            StepPurpose.Repair => (true, false),
            StepPurpose.NewRollout => (false, false),
            _ => (false, null),
        };

    /// <summary>
    /// Returns true if a repair replaces the pod template. The cluster must then release the disruption slot of an earlier rollout, because
    /// that slot would let the new template reach healthy replicas outside the window.
    /// </summary>
    public static bool EndsRollout(ServerStep step) => step is { Purpose: StepPurpose.Repair } and not ServerStep.Restart;
}
