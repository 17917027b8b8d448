namespace GitOpsOperator.Operator.Configuration;

/// <summary>How long is waited before a fact counts.</summary>
public sealed class TimingConfiguration
{
    /// <summary>Changes of status within this time are one commit.</summary>
    public TimeSpan StatusWindow { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A member silent for longer is lost, and may be replaced. It counts from when the container runs on a node that is ready, and only
    /// while both hold.
    /// </summary>
    public TimeSpan Grace { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Nothing may have changed in a cluster for this long before its members change, before the first one is restarted, and after that one
    /// is back. The next are restarted as soon as all voters are healthy and level. etcd itself looks back 5 seconds.
    /// </summary>
    public TimeSpan Settle { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Nothing is decided on a view of the live state that is older, as when the API server does not answer.</summary>
    public TimeSpan Staleness { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Clusters are observed at least this often, besides at each change that Kubernetes reports.</summary>
    public TimeSpan Resync { get; set; } = TimeSpan.FromSeconds(30);
}
