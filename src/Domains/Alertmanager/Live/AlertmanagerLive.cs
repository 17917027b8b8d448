using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>One Alertmanager as observed at one moment. It has one shard.</summary>
public sealed record AlertmanagerLive : ServersLive
{
    public override AlertmanagerNames Names => new(Cluster) { FilesApart = FilesApart };

    /// <inheritdoc cref="ServersLive.Confirmed"/>
    public new ConfigurationFiles? Confirmed
    {
        get => (ConfigurationFiles?)base.Confirmed;
        init => base.Confirmed = value;
    }

    /// <inheritdoc/>
    public override string? PublishedDigest => Shard(0)?.ConfigurationDigest;

    /// <summary>The StatefulSet. Null if it does not exist.</summary>
    public ShardSetLive? Set => Shard(0)?.Set;

    public ImmutableArray<ReplicaLive> Replicas => Shard(0)?.Replicas ?? [];

    /// <summary>The release that its replicas are made with, or run while there is no StatefulSet. Null if none that is managed.</summary>
    public AlertmanagerVersion? Version =>
        Replicas
            .Select(replica => replica.Server?.Version)
            .Prepend(Set?.Version)
            .Select(text => AlertmanagerVersion.TryParse(text, out var version) ? version : (AlertmanagerVersion?)null)
            .FirstOrDefault(version => version >= AlertmanagerVersion.Oldest);

    /// <summary>The release with which all that git asked for was last in force. Null before that was first written down.</summary>
    public AlertmanagerVersion? KeptVersion { get; init; }

    /// <summary>What git's documents come to. The observer does not fill it in.</summary>
    public RenderedConfiguration Rendered { get; init; } = RenderedConfiguration.None;
}

/// <summary>One Alertmanager process.</summary>
/// <param name="LoadedHash">As <see cref="ConfigurationFiles.LoadedHash"/>.</param>
/// <param name="Peers">Addresses of the replicas that it is connected to, itself among them.</param>
public sealed record AlertmanagerProcess(string Version, long LoadedHash, bool ReloadSucceeded, ImmutableSortedSet<string> Peers)
    : ServerLive(Version, Ready: true, ReloadSucceeded);

public static class AlertmanagerReplicas
{
    /// <summary>Returns what the replica's Alertmanager says. Null if it does not answer.</summary>
    public static AlertmanagerProcess? Process(this ReplicaLive replica) => (AlertmanagerProcess?)replica.Server;

    /// <summary>Returns which replicas it understands.</summary>
    public static GossipGroup Gossip(this ReplicaLive replica) => GossipGroup.FromArguments(replica.Arguments);
}
