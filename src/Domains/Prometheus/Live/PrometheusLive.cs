using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Prometheus.Live;

public sealed record PrometheusLive : ServersLive
{
    public override PrometheusNames Names => new(Cluster) { UsesSeparateFileNames = UsesSeparateFileNames };

    /// <inheritdoc cref="ServersLive.Confirmed"/>
    public new PrometheusFiles? Confirmed
    {
        get => (PrometheusFiles?)base.Confirmed;
        init => base.Confirmed = value;
    }

    /// <summary>The digest annotation of each rule ConfigMap, by index. An entry is null if the ConfigMap does not exist.</summary>
    public ImmutableArray<string?> RuleDigests { get; init; } = [];

    /// <summary>
    /// The generation marker of each rule ConfigMap, by index. An entry is null if the operator has not rewritten the ConfigMap.
    /// </summary>
    public ImmutableArray<string?> RuleGenerations { get; init; } = [];

    /// <summary>The markers that a process reports after it loads the current rule ConfigMaps.</summary>
    public IEnumerable<string> RuleMarks =>
        RuleDigests
            .Select((digest, index) => PrometheusMarkers.Combine(digest, RuleGenerations.ElementAtOrDefault(index)))
            .OfType<string>();

    /// <summary>
    /// The stored digest of each replica, keyed by pod name. A digest covers the configuration and rules that the replica reported when the
    /// operator last verified it.
    /// </summary>
    public ImmutableSortedDictionary<string, ReplicaReportedDigest> ReportedDigests { get; init; } =
        ImmutableSortedDictionary<string, ReplicaReportedDigest>.Empty;

    /// <summary>
    /// The version and retention at the time when the desired state was last fully applied. Null if the desired state has never been fully
    /// applied.
    /// </summary>
    public KeptHistory? KeptHistory { get; init; }

    /// <summary>The time at which each removed shard stopped scraping, keyed by shard index.</summary>
    public ImmutableSortedDictionary<int, DateTimeOffset> Removed { get; init; } = ImmutableSortedDictionary<int, DateTimeOffset>.Empty;

    /// <summary>
    /// The version of the current replicas, or the last recorded version if no replicas exist. Null if the version is unknown.
    /// </summary>
    public PrometheusVersion? Version
    {
        get
        {
            var workloadVersions = Shards.Select(shard => shard.Set?.Version);
            var processVersions = Shards.SelectMany(shard => shard.Replicas).Select(replica => replica.Server?.Version);
            foreach (var versionText in workloadVersions.Concat(processVersions))
            {
                if (PrometheusVersion.TryParse(versionText, out var version))
                {
                    return version;
                }
            }

            return KeptHistory?.Version;
        }
    }

    /// <summary>
    /// The last Prometheus version that was fully rolled out, or null for a new Prometheus. This version is used if the manifest specifies
    /// no version. The version of the StatefulSets is only a fallback, because it may come from a commit that was later reverted.
    /// </summary>
    public PrometheusVersion? EffectiveVersion => KeptHistory?.Version ?? Version;

    /// <summary>
    /// The old version for which the operator renders the configuration during a rollout, or null if it renders it for the new version.
    /// It is also null if the files would have no retention, although a pod depends on it.
    /// </summary>
    public PrometheusVersion? VersionStillServing =>
        (OldestVersionInStuckRollout ?? SharedVersionWithoutRetention) is { } version
        && (ReadsRetentionFromConfiguration(version) || !HasPodsThatNeedRetentionInFiles)
            ? version
            : null;

    private bool HasPodsThatNeedRetentionInFiles =>
        Shards.Any(shard => NeedsRetentionInFiles(shard) || shard.Replicas.Any(NeedsRetentionInFiles));

    /// <summary>
    /// The version whose files all pods can start with during an upgrade to 3.11 or later, or null outside such an upgrade. Older releases
    /// reject a retention in the configuration, and Prometheus 3 rejects some fields of Prometheus 2.
    /// </summary>
    private PrometheusVersion? SharedVersionWithoutRetention
    {
        get
        {
            var oldestVersion = Shards.SelectMany(shard => shard.Replicas.Select(replica => FindVersion(shard, replica))).Min();
            if (
                oldestVersion is not { } version
                || ReadsRetentionFromConfiguration(version)
                || !Shards.Any(ReadsRetentionFromConfiguration)
            )
            {
                return null;
            }

            return version.Major < 3 ? PrometheusVersion.Parse("3.0.0") : version;
        }
    }

    /// <summary>A replica whose container is restarting reports no version.</summary>
    private PrometheusVersion? FindVersion(ShardLive shard, ReplicaLive replica) =>
        replica.GetProcess()?.Release
        ?? (
            replica.TemplateHash == shard.Set?.TemplateHash && PrometheusVersion.TryParse(shard.Set?.Version, out var version)
                ? version
                : KeptHistory?.Version
        );

    /// <summary>
    /// The oldest version that is still serving during a stuck rollout, or null if the rollout is not stuck. A rollout is stuck if no pod
    /// with the newest template can start, for example because the image is missing.
    /// </summary>
    private PrometheusVersion? OldestVersionInStuckRollout
    {
        get
        {
            var newReplicas = new List<ReplicaLive>();
            var oldReplicas = new List<ReplicaLive>();
            foreach (var shard in Shards.Where(shard => shard.Set is not null))
            {
                newReplicas.AddRange(shard.Replicas.Where(replica => replica.TemplateHash == shard.Set!.TemplateHash));
                oldReplicas.AddRange(shard.Replicas.Where(replica => replica.TemplateHash != shard.Set!.TemplateHash));
            }
            var hasRolloutStarted = newReplicas.Count > 0 || Shards.Any(shard => shard.Set?.PodRefusal is not null);
            var isStuck = hasRolloutStarted && newReplicas.TrueForAll(replica => replica.CannotStart);
            return isStuck ? oldReplicas.Select(replica => replica.GetProcess()?.Release).Min() : null;
        }
    }

    /// <summary>Returns true if a replica has no retention flags, or has loaded a longer retention since its start.</summary>
    public bool NeedsRetentionInFiles(ReplicaLive replica) =>
        !Names.Mode.IsAgent
        && replica.GetProcess() is { Release: { } release } process
        && ReadsRetentionFromConfiguration(release)
        && (Retention.FromArguments(replica.Arguments) is null || process.Retention?.ExceedsFlags(replica.Arguments) == true);

    /// <summary>Returns true if a shard's template has no retention flags, as in earlier releases of the operator.</summary>
    public bool NeedsRetentionInFiles(ShardLive shard) =>
        ReadsRetentionFromConfiguration(shard) && Retention.FromArguments(shard.Set!.Arguments) is null;

    public bool ReadsRetentionFromConfiguration(ShardLive shard) =>
        !Names.Mode.IsAgent && PrometheusVersion.TryParse(shard.Set?.Version, out var version) && ReadsRetentionFromConfiguration(version);

    /// <summary>Returns true if the operator writes the retention to the configuration of a version.</summary>
    public static bool ReadsRetentionFromConfiguration(PrometheusVersion release) => (release.Major, release.Minor).CompareTo((3, 11)) >= 0;

    /// <summary>
    /// The files that were rendered from Git and from the referenced Kubernetes objects. The domain sets this property after the
    /// observer has run.
    /// </summary>
    public RenderedFiles Rendered { get; init; } = RenderedFiles.None;

    public override RenderingOutcome Outcome => Rendered;

    public IEnumerable<PrometheusFiles> KnownFiles =>
        new[] { Rendered.Files, Rendered.ForRunningPods, Rendered.Fallback, Confirmed }.OfType<PrometheusFiles>();

    public override IEnumerable<string> ListKnownConfigurationTexts(int shard) =>
        KnownFiles
            .Select(files => files.Shards.ElementAtOrDefault(shard)?.Text)
            .OfType<string>()
            .Concat(KnownFiles.SelectMany(files => files.Jobs, (_, jobs) => jobs.Text));

    public override string? PublishedDigest =>
        Shards.All(shard => shard.ConfigurationDigest is null)
            ? null
            : PrometheusFiles.CombineDigests(Shards.Select(shard => shard.ConfigurationDigest ?? ""), RuleDigests.OfType<string>());

    public bool HasNewShardWithoutTargets(int desiredShardCount) => FindNewShardWithoutTargets(desiredShardCount) is not null;

    /// <summary>Returns the first new shard that has not discovered its targets yet, or null if there is none.</summary>
    public int? FindNewShardWithoutTargets(int desiredShardCount)
    {
        var confirmedShardCount = Confirmed?.Shards.FirstOrDefault()?.ScrapingShards ?? 0;
        if (confirmedShardCount == 0)
        {
            return null;
        }

        for (var shardIndex = confirmedShardCount; shardIndex < desiredShardCount; shardIndex++)
        {
            var replicas = FindShard(shardIndex)?.RetainedReplicas ?? [];
            if (!replicas.Any(replica => HasDiscoveredTargets(replica, desiredShardCount)))
            {
                return shardIndex;
            }
        }

        return null;
    }

    private static bool HasDiscoveredTargets(ReplicaLive replica, int shardCount)
    {
        if (replica is { Terminating: false, Server: PrometheusProcess { Ready: true, HasSettled: true } process })
        {
            return process.IsAssumed || process.ScrapingShards == shardCount;
        }

        return false;
    }
}

/// <param name="InputDigest">
/// A digest of the replica's inputs: the files, the pod template and the Prometheus version. If the reported digest changes while these
/// inputs do not, the process has loaded a manually edited file.
/// </param>
/// <param name="Digest">See <see cref="PrometheusProcess.ReportedDigest"/>.</param>
public sealed record ReplicaReportedDigest(
    [property: JsonPropertyName("Of")] string InputDigest,
    [property: JsonPropertyName("Digest")] string Digest
);
