namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>The observed state of one Alertmanager at a point in time. An Alertmanager is modeled as a single shard.</summary>
public sealed record AlertmanagerLive : ServersLive
{
    public override AlertmanagerNames Names => new(Cluster) { UsesSeparateFileNames = UsesSeparateFileNames };

    /// <inheritdoc cref="ServersLive.Confirmed"/>
    public new ConfigurationFiles? Confirmed
    {
        get => (ConfigurationFiles?)base.Confirmed;
        init => base.Confirmed = value;
    }

    public override string? PublishedDigest => FindShard(0)?.ConfigurationDigest;

    /// <summary>The StatefulSet. Null if it does not exist.</summary>
    public ShardSetLive? Set => FindShard(0)?.Set;

    public ImmutableArray<ReplicaLive> Replicas => FindShard(0)?.Replicas ?? [];

    /// <summary>
    /// The Alertmanager version in the StatefulSet's pod template. If there is no StatefulSet, this is the version that a replica reports.
    /// Null if no supported version is found.
    /// </summary>
    public AlertmanagerVersion? Version =>
        Replicas
            .Select(replica => replica.Server?.Version)
            .Prepend(Set?.Version)
            .Select(text => AlertmanagerVersion.TryParse(text, out var version) ? version : (AlertmanagerVersion?)null)
            .FirstOrDefault(version => version >= AlertmanagerVersion.Oldest);

    /// <summary>
    /// The Alertmanager version at the time when the desired state was last fully applied. Null until the version is first recorded.
    /// </summary>
    public AlertmanagerVersion? KeptVersion { get; init; }

    /// <summary>True if <see cref="AlertmanagerNames.Silences"/> has silences that still have to be restored.</summary>
    public bool HasSavedSilences { get; init; }

    /// <summary>The names of the alerts that only inhibit rules suppress. Null if no restart needs them, or if the query failed.</summary>
    public ImmutableSortedSet<string>? InhibitedAlerts { get; init; }

    /// <summary>The configuration rendered from Git. <c>AlertmanagerDomain</c> sets this property after the observer has run.</summary>
    public RenderedConfiguration Rendered { get; init; } = RenderedConfiguration.None;

    public override RenderingOutcome Outcome => Rendered;

    public override IEnumerable<string> ListKnownConfigurationTexts(int shard) =>
        new[] { Confirmed, Rendered.Files, Rendered.ForRunningPods, Rendered.Fallback }
            .OfType<ConfigurationFiles>()
            .Select(files => files.Text);
}

/// <param name="Peers">The addresses of the connected replicas, including this replica.</param>
public sealed record AlertmanagerProcess(string Version, long LoadedHash, bool ReloadSucceeded, ImmutableSortedSet<string> Peers)
    : ServerLive(Version, Ready: true, ReloadSucceeded)
{
    /// <summary>The name that the process has in the gossip cluster, or null if it reports none.</summary>
    public string? Name { get; init; }

    /// <summary>The names of the connected replicas, including this replica.</summary>
    public ImmutableSortedSet<string> PeerNames { get; init; } = [];

    /// <summary>
    /// The number of alerts, including silenced and inhibited alerts. Versions before 0.25 also count recently resolved alerts. Null
    /// if the query has failed or no rollout needs the count.
    /// </summary>
    public long? AlertCount { get; init; }

    public bool HasCountFailed { get; init; }

    /// <summary>True if the process is so new that Prometheus may not have resent all firing alerts to it.</summary>
    public bool HasStartedRecently { get; init; }

    /// <summary>Returns whether a replica is a peer. Its name also counts, because it may advertise a different address.</summary>
    public bool IsConnectedTo(ReplicaLive replica)
    {
        if (replica.PodIp is { } address && Peers.Contains(address))
        {
            return true;
        }

        return replica.GetProcess()?.Name is { } name && PeerNames.Contains(name);
    }
}

public static class AlertmanagerReplicas
{
    /// <summary>Returns the status that the replica's Alertmanager reports, or null if it does not respond.</summary>
    public static AlertmanagerProcess? GetProcess(this ReplicaLive replica) => (AlertmanagerProcess?)replica.Server;

    public static GossipGroup GetGossipGroup(this ReplicaLive replica) => GossipGroup.FromArguments(replica.Arguments);
}
