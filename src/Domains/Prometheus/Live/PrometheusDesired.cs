using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <param name="Commit">The last commit that changed the manifest.</param>
public sealed record PrometheusDesired(
    ClusterKey Cluster,
    OwnerId Owner,
    string Repository,
    string Commit,
    PrometheusManifest Manifest,
    DriftMode RepositoryMode
) : ServersDesired(Cluster, Owner, Repository, Commit, RepositoryMode)
{
    /// <summary>
    /// The Prometheus version that was last rolled out. This version is used if the manifest specifies no version. Null for a new
    /// Prometheus.
    /// </summary>
    public PrometheusVersion? RunningVersion { get; init; }

    public PrometheusDesired AdjustTo(PrometheusLive live) =>
        WithMountsAndNodeCountFor(live) with
        {
            RunningVersion = live.EffectiveVersion,
            OmitsStorageClass = MayOmitStorageClass(live),
        };

    public PrometheusDesired WithMountsAndNodeCountFor(PrometheusLive live)
    {
        var canSplitJobs = !OnEachNode && Spec["volumes"].Items.All(volume => volume["name"].Text != PrometheusLayout.JobVolume);
        return this with { Layout = PrometheusLayout.FromLive(live, canSplitJobs), Nodes = live.FindShard(0)?.Set?.Replicas ?? Nodes };
    }

    public override FileLayout Layout { get; init; } = PrometheusLayout.GetSmallest(Cluster);

    public override PrometheusNames Names => new(Cluster) { UsesSeparateFileNames = Layout.UsesSeparateFileNames };

    public override ClusterManifest Source => Manifest;

    public override ServersDesired WithManifest(ClusterManifest manifest) => this with { Manifest = (PrometheusManifest)manifest };

    public override SpecNode Spec => Manifest.Prometheus.Spec;

    public override string Kind => Manifest.Prometheus.Kind;

    /// <summary>True for an agent, which stores no queryable data and evaluates no rules.</summary>
    public bool IsAgent => PrometheusMode.FromKey(Cluster).IsAgent;

    public override int Shards => (int)Math.Clamp(Spec["shards"].WholeNumber ?? 1, 1, 1000);

    public override bool SupportsShards => true;

    /// <summary>True if one agent runs on each node and scrapes the pods of that node.</summary>
    public override bool OnEachNode => IsAgent && Spec["mode"].Text == NodeSet.Kind;

    /// <summary>The number of nodes that run agents, taken from the observed state (see <see cref="WithMountsAndNodeCountFor"/>).</summary>
    public int Nodes { get; init; } = 1;

    public override int Replicas => OnEachNode ? Nodes : (int)Math.Clamp(Spec["replicas"].WholeNumber ?? 1, 0, 1000);

    /// <summary>
    /// Returns true if a scale-down removed the shard and its pods must be deleted. The deletion happens after the other shards take over
    /// the targets. The pods of an agent shard are always deleted. The pods of a server shard can be retained for queries (see
    /// <see cref="ShardRetention"/>).
    /// </summary>
    public override bool IsBeingRemoved(ShardLive shard)
    {
        if (!base.IsBeingRemoved(shard))
        {
            return false;
        }

        return IsAgent || shard.IsRetentionOver || ShardRetention.FromSpec(Spec).Period == TimeSpan.Zero;
    }

    public Retention Retention => IsAgent ? Retention.None : Retention.FromSpec(Spec, ImplicitVersion);

    private PrometheusVersion? ImplicitVersion => Spec["version"].NonEmptyText is null ? RunningVersion : null;
}

/// <param name="Files">The rendered files, or null if rendering failed.</param>
/// <param name="Refusal">The reason that rendering failed, or null if it succeeded.</param>
/// <param name="Selection">Whether each resource is included, and why.</param>
/// <param name="Notes">Warnings for the authors of the manifests.</param>
public sealed record RenderedFiles(
    PrometheusFiles? Files,
    string? Refusal,
    ImmutableArray<SelectedObject> Selection,
    ImmutableArray<string> Notes
) : RenderingOutcome(Refusal, Selection, Notes)
{
    public static readonly RenderedFiles None = new(null, "the configuration has not been rendered yet", [], []);

    /// <summary>
    /// A variant of <see cref="Files"/> that the running pods can load. The variant keeps the version, shard count and retention of those
    /// pods. Null if the running pods need no separate variant.
    /// </summary>
    public PrometheusFiles? ForRunningPods { get; init; }

    /// <summary>
    /// The files to use if the new Prometheus settings were rejected, otherwise null. These files combine the last known good settings with
    /// the monitors and rules in Git.
    /// </summary>
    public PrometheusFiles? Fallback { get; init; }
}
