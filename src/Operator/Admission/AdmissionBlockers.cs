using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Operator.Admission;

/// <summary>What holds back changes that could be made.</summary>
internal static class AdmissionBlockers
{
    /// <summary>Somebody has stopped the operator.</summary>
    /// <remarks>Remove the annotation: <see href="#stop-everything">stop everything</see>.</remarks>
    public static readonly BlockerRule OperatorStopped = new("operator-stopped");

    /// <summary>The next step is disruptive, and no maintenance window is open.</summary>
    /// <remarks>It resumes automatically when the window opens: <see href="#maintenance-windows">maintenance windows</see>.</remarks>
    public static readonly BlockerRule MaintenanceWindow = new("maintenance-window");

    /// <summary>The limit of clusters that may be disrupted at the same time is reached.</summary>
    /// <remarks>It resumes automatically: <see href="#how-much-at-once">how much at once</see>.</remarks>
    public static readonly BlockerRule TooManyAtOnce = new("too-many-at-once");

    /// <summary>Git has a newer document for the cluster, but its wave has not begun.</summary>
    /// <remarks>It resumes automatically: <see href="#waves">waves</see>.</remarks>
    public static readonly BlockerRule WaveNotBegun = new("wave-not-begun");

    /// <summary>Git has a newer document for the cluster, but other clusters have failed after the same commit.</summary>
    /// <remarks>Revert the commit, or commit a fix: <see href="#waves">waves</see>.</remarks>
    public static readonly BlockerRule RolloutStopped = new("rollout-stopped");

    /// <summary>Git has a newer document for the cluster, in a commit that changes more clusters than allowed.</summary>
    /// <remarks>Add the annotation from the message, or revert the changes: <see href="#how-much-at-once">how much at once</see>.</remarks>
    public static readonly BlockerRule TooManyChanged = new("too-many-clusters-changed");

    /// <summary>Whether a rule holds back a change that could be made, by its id.</summary>
    public static bool IsOne(string? rule) =>
        new[] { OperatorStopped, MaintenanceWindow, TooManyAtOnce, WaveNotBegun, RolloutStopped, TooManyChanged }.Any(blocker =>
            blocker.Id == rule
        );
}
