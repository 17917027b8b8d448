namespace GitOpsOperator.Operator.Configuration;

/// <summary>Configures the operator's delays, timeouts and polling intervals.</summary>
public sealed class TimingConfiguration
{
    /// <summary>Period for batching status updates. All status changes within this period are written in one commit.</summary>
    public TimeSpan StatusWindow { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a member may be unresponsive before the operator considers it lost and may replace it. The time counts only while the
    /// member's container is running on a ready node.
    /// </summary>
    public TimeSpan Grace { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// How long a cluster must be stable before the operator changes its membership. In a rolling restart, the operator also waits this
    /// long before it restarts the first member and after that member recovers. Each remaining member is restarted as soon as all voting
    /// members are healthy and caught up. The minimum is 5 seconds, because etcd rejects membership changes until its peers have been
    /// connected for that long.
    /// </summary>
    public TimeSpan Settle { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Maximum age of the operator's cached view of Kubernetes. If the view is older, for example because the API server is unresponsive,
    /// the operator pauses its decisions.
    /// </summary>
    public TimeSpan Staleness { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Maximum time between two observations of a cluster. The operator also observes a cluster whenever Kubernetes reports a change.
    /// </summary>
    public TimeSpan Resync { get; set; } = TimeSpan.FromSeconds(30);
}
