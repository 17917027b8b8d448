namespace GitOpsOperator.Monitoring.Steps;

/// <summary>The reason for a disruptive step, which determines whether the step waits for a maintenance window.</summary>
public enum StepPurpose
{
    /// <summary>The step waits for a window, unless the cluster still holds the disruption slot of a planned change.</summary>
    Continuation,

    /// <summary>The step starts the rollout of a new pod template. It waits for a window even if an earlier rollout is running.</summary>
    NewRollout,

    /// <summary>The step may cure a failing replica, and never waits for a window.</summary>
    Repair,
}
