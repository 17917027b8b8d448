using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>One Prometheus as observed at one moment.</summary>
public sealed record PrometheusLive : ServersLive
{
    public override PrometheusNames Names => new(Cluster) { FilesApart = FilesApart };

    /// <inheritdoc cref="ServersLive.Confirmed"/>
    public new PrometheusFiles? Confirmed
    {
        get => (PrometheusFiles?)base.Confirmed;
        init => base.Confirmed = value;
    }

    /// <summary>Digests that the rule ConfigMaps were written with, by index; null if one does not exist.</summary>
    public ImmutableArray<string?> RuleDigests { get; init; } = [];

    /// <summary>The generation in which each rule file was written. Null for the first.</summary>
    public ImmutableArray<string?> RuleGenerations { get; init; } = [];

    /// <summary>What a process bears that has read the rule ConfigMaps as they were written.</summary>
    public IEnumerable<string> RuleMarks =>
        RuleDigests
            .Select((digest, index) => PrometheusMarkers.Combine(digest, RuleGenerations.ElementAtOrDefault(index)))
            .OfType<string>();

    /// <summary>What ran its agents in another <c>spec.mode</c>, and still exists.</summary>
    public ImmutableArray<OtherModeLive> OtherMode { get; init; } = [];

    /// <summary>What each replica showed when it was last certain what it had read, by the pod's name.</summary>
    public ImmutableSortedDictionary<string, ShownByReplica> Shown { get; init; } = ImmutableSortedDictionary<string, ShownByReplica>.Empty;

    /// <summary>Null before all was as desired for the first time.</summary>
    public KeptHistory? Kept { get; init; }

    /// <summary>Since when removed shards scrape nothing, by their index.</summary>
    public ImmutableSortedDictionary<int, DateTimeOffset> Removed { get; init; } = ImmutableSortedDictionary<int, DateTimeOffset>.Empty;

    /// <summary>What its replicas are made with, or were when there were any; null where nothing is known of one.</summary>
    public PrometheusVersion? Version =>
        Shards
            .Select(shard => shard.Set?.Version)
            .Concat(Shards.SelectMany(shard => shard.Replicas).Select(replica => replica.Server?.Version))
            .Select(text => PrometheusVersion.TryParse(text, out var version) ? version : (PrometheusVersion?)null)
            .FirstOrDefault(version => version is not null)
        ?? Kept?.Version;

    /// <summary>
    /// The release for a document that names none: the one that was last wholly in force. The sets may be of a release that a reverted
    /// commit asked for. Null for a new Prometheus.
    /// </summary>
    public PrometheusVersion? VersionInForce => Kept?.Version ?? Version;

    /// <summary>
    /// The release that files are made for while no pod of the newest template can start. Null as soon as one starts: then files are for
    /// that one, and the others keep what they have.
    /// </summary>
    public PrometheusVersion? VersionLeftServing => VersionWithoutFiles is null ? OldestLeft : null;

    /// <summary>
    /// A release that is left serving and gets no files that it can read. The new pod may start at any moment, and would find no retention
    /// in files of a release that has it as a flag.
    /// </summary>
    public PrometheusVersion? VersionWithoutFiles => HasRetentionInFiles && OldestLeft is { } left && !ReadsRetention(left) ? left : null;

    /// <summary>The oldest release that serves while no pod of the newest template can start, as where its image is missing.</summary>
    private PrometheusVersion? OldestLeft
    {
        get
        {
            var replicas = Shards
                .Where(shard => shard.Set is not null)
                .SelectMany(
                    shard => shard.Replicas,
                    (shard, replica) => (replica, IsNewest: replica.TemplateHash == shard.Set!.TemplateHash)
                )
                .ToLookup(entry => entry.IsNewest, entry => entry.replica);
            var isAnyMissing = replicas[true].Any() || Shards.Any(shard => shard.Set?.PodRefusal is not null);
            if (!isAnyMissing || !replicas[true].All(replica => replica.CannotStart))
            {
                return null;
            }

            return replicas[false].Select(replica => replica.Process()?.Release).Min();
        }
    }

    /// <summary>Whether pods that are made now take their retention from their files alone.</summary>
    public bool HasRetentionInFiles =>
        !Names.Mode.IsAgent
        && Shards.Any(shard => PrometheusVersion.TryParse(shard.Set?.Version, out var version) && ReadsRetention(version));

    private static bool ReadsRetention(PrometheusVersion release) => (release.Major, release.Minor).CompareTo((3, 11)) >= 0;

    /// <summary>What git's documents come to, with what the cluster has of what they name; the observer does not fill it in.</summary>
    public RenderedFiles Rendered { get; init; } = RenderedFiles.None;

    /// <summary>All files whose text is at hand.</summary>
    public IEnumerable<PrometheusFiles> KnownFiles =>
        new[] { Rendered.Files, Rendered.ForWhatRuns, Rendered.Fallback, Confirmed }.OfType<PrometheusFiles>();

    /// <inheritdoc/>
    public override string? PublishedDigest =>
        Shards.All(shard => shard.ConfigurationDigest is null)
            ? null
            : PrometheusFiles.Combine(Shards.Select(shard => shard.ConfigurationDigest ?? ""), RuleDigests.OfType<string>());

    /// <summary>Whether new shards have not found their share of the targets yet, which the others keep until then.</summary>
    /// <param name="shards">Among how many they are to be divided.</param>
    public bool WaitsForShares(int shards)
    {
        var before = Confirmed?.Shards.FirstOrDefault()?.ScrapingShards ?? 0;
        return before > 0
            && Enumerable.Range(before, Math.Max(0, shards - before)).Any(index => Shard(index)?.Staying.Any(HasShare) != true);

        bool HasShare(ReplicaLive replica) =>
            replica is { Terminating: false, Server: PrometheusProcess { Ready: true, HasSettled: true } server }
            && (server.IsAssumed || server.ScrapingShards == shards);
    }
}

/// <param name="Kind">StatefulSet or DaemonSet.</param>
public sealed record OtherModeLive(string Kind, string Name, string Uid)
{
    /// <summary>Made by prometheus-operator.</summary>
    public bool IsOthers { get; init; }
}

/// <summary>What a replica showed of its files when it bore what they were last written with.</summary>
/// <param name="Of">
/// What that follows from: the files, the pod's template and the release. Where all that is the same and something else is shown, the
/// process has read somebody's edit.
/// </param>
/// <param name="Digest">As <see cref="PrometheusProcess.Shown"/>.</param>
public sealed record ShownByReplica(string Of, string Digest);
