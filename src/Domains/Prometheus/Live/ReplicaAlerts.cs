namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>A replica with the facts that are needed to compare its alerts with those of its peers.</summary>
/// <param name="ReadyTime">The time since the pod became ready.</param>
internal sealed record ReplicaAlerts(ReplicaLive Replica, string PodName, TimeSpan ReadyTime)
{
    /// <summary>The time that service discovery needs in a large cluster.</summary>
    private static readonly TimeSpan DiscoveryTime = TimeSpan.FromSeconds(30);

    /// <summary>The pending and firing alerts by their <see cref="ActiveAlert.Selector"/>, or null if they are unknown.</summary>
    public Dictionary<string, ActiveAlert>? Alerts { get; init; }

    /// <summary>The time to discover the targets and to scrape them twice, as <c>rate()</c> requires.</summary>
    public TimeSpan ScrapeTime =>
        new[] { DiscoveryTime + (2 * (Replica.GetProcess()?.ScrapeInterval ?? TimeSpan.Zero)), AlertInputs.CommonRange }.Min();

    public bool HasMissedResponse => Replica is { Ready: true, Terminating: false, Server: null, IsUnreachable: false };

    /// <summary>Returns whether the peer shows how this replica behaved before its pod template changed.</summary>
    public bool IsCanaryFor(ReplicaAlerts peer) =>
        Replica.TemplateHash != peer.Replica.TemplateHash && Replica.CreatedAt > peer.Replica.CreatedAt;

    /// <summary>With <c>hostNetwork</c>, the pod shares its IP address with the node's exporters, so the port must match too.</summary>
    public bool IsSubjectOf(ActiveAlert alert) =>
        alert.Labels.Values.Any(value =>
            value.Split('.', ':')[0] == PodName
            || value == $"{Replica.PodIp}:{PrometheusNames.WebPort}"
            || value.Split(':') is ["localhost" or "127.0.0.1", _]
        );
}
