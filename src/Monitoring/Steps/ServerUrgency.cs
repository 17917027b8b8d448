using GitOpsOperator.Reconcile.Engine.Loop;

namespace GitOpsOperator.Monitoring.Steps;

/// <summary>Determines whether a disruptive step must wait for a maintenance window.</summary>
public static class ServerUrgency
{
    /// <summary>
    /// Classifies a step. If the cluster still has a serving replica, a repair first requests the slot of a planned change, so that a
    /// rollout that starts inside a window also finishes. If that request is denied, the repair runs as an urgent step.
    /// </summary>
    /// <returns>The values of <see cref="StepRequest.Urgent"/> and <see cref="StepRequest.HasStarted"/> for the step.</returns>
    public static (bool Urgent, bool? HasStarted) Classify(ServersLive live, ServerStep step)
    {
        var isContinuation = step is ServerStep.Restart || step.Purpose == StepPurpose.Continuation;
        bool? unknown = null;
        return (Urgent: IsUrgent(live, step), HasStarted: isContinuation ? unknown : false);
    }

    /// <summary>
    /// Returns true if an urgent repair replaces the pod template. The cluster must then release the disruption slot of an earlier rollout,
    /// because that slot would let the new template reach healthy replicas outside the window.
    /// </summary>
    public static bool EndsRollout(ServersLive live, ServerStep step) => step is not ServerStep.Restart && IsUrgent(live, step);

    private static bool IsUrgent(ServersLive live, ServerStep step)
    {
        if (step.IsUrgent)
        {
            return true;
        }

        var replicas = live.Shards.SelectMany(shard => shard.Replicas);
        return step.Purpose == StepPurpose.Repair && !replicas.Any(ProcessComparison.IsServing);
    }
}
