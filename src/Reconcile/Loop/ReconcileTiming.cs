using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Loop;

/// <summary>The pauses between the passes over a cluster, and the time limit of a step.</summary>
public sealed record ReconcileTiming
{
    /// <summary>
    /// Longest pause while there is nothing to do. Changes in Kubernetes end it; this finds changes that only the cluster's own processes
    /// know. Default: 15 s.
    /// </summary>
    public TimeSpan Resync { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Pause while something is expected to happen. Default: 0.5 s, doubling to 4 s.</summary>
    public Backoff Progress { get; init; } = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(4));

    /// <summary>Pause after a failed pass. Default: 1 s, doubling to 1 min.</summary>
    public Backoff Failure { get; init; } = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    /// <summary>Shortest pause before a pass that a change has triggered. Default: 0.25 s.</summary>
    public TimeSpan MinInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a step may take before it is cancelled, unless it has a limit of its own. Default: 30 s.</summary>
    public TimeSpan StepLimit { get; init; } = TimeSpan.FromSeconds(30);
}
