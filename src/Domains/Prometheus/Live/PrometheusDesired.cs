using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>The desired state of one Prometheus.</summary>
/// <param name="Commit">The last commit that changed its document.</param>
/// <param name="RepositoryMode">What is done about drift.</param>
public sealed record PrometheusDesired(
    ClusterKey Cluster,
    OwnerId Owner,
    string Repository,
    string Commit,
    PrometheusDocument Document,
    DriftMode RepositoryMode
) : ServersDesired(Cluster, Owner, Repository, Commit, RepositoryMode)
{
    /// <summary>The last commit that changed each file of monitors and rules, by path.</summary>
    public ImmutableDictionary<string, string> PartCommits { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The release last in force, which counts if the document names none. Null if there is none.</summary>
    public PrometheusVersion? Running { get; init; }

    /// <summary>Returns the same for the release last in force, with pods that have a place for all files.</summary>
    public PrometheusDesired For(PrometheusLive live) => WithRoomFor(live) with { Running = live.VersionInForce };

    /// <summary>Returns the same with pods that have a place for all files of a live state, on as many nodes as there are.</summary>
    public PrometheusDesired WithRoomFor(PrometheusLive live) =>
        this with
        {
            Layout = PrometheusLayout.FromLive(live),
            Nodes = live.Shard(0)?.Set?.Replicas ?? Nodes,
        };

    /// <inheritdoc/>
    public override FileLayout Layout { get; init; } = PrometheusLayout.SmallestOf(Cluster);

    public PrometheusNames Names => new(Cluster) { FilesApart = Layout.FilesApart };

    /// <inheritdoc/>
    public override ClusterDocument Source => Document;

    public override SpecNode Spec => Document.Prometheus.Spec;

    /// <summary>Kind of its document: <c>Prometheus</c> or <c>PrometheusAgent</c>.</summary>
    public string Kind => Document.Prometheus.Kind;

    /// <summary>It keeps no history and evaluates no rules.</summary>
    public bool IsAgent => PrometheusMode.FromKey(Cluster).IsAgent;

    /// <inheritdoc/>
    public override int Shards => (int)Math.Clamp(Spec["shards"].WholeNumber ?? 1, 1, 1000);

    /// <summary>One agent runs on each node, and scrapes the pods of that node.</summary>
    public override bool OnEachNode => IsAgent && Spec["mode"].Text == NodeSet.Kind;

    /// <summary>The number of nodes that agents run on. It follows from what exists (<see cref="WithRoomFor"/>).</summary>
    public int Nodes { get; init; } = 1;

    /// <inheritdoc/>
    public override int Replicas => OnEachNode ? Nodes : (int)Math.Clamp(Spec["replicas"].WholeNumber ?? 1, 0, 1000);

    /// <summary>
    /// Returns whether a shard's pods go once others have its targets. Agents have nothing to be kept for; others are kept for queries as
    /// <see cref="ShardRetention"/> says.
    /// </summary>
    public override bool IsLeaving(ShardLive shard) =>
        base.IsLeaving(shard) && (IsAgent || shard.IsRetentionOver || ShardRetention.FromSpec(Spec).Period == TimeSpan.Zero);

    public Retention Retention => IsAgent ? Retention.None : Retention.Desired(Spec);
}

/// <summary>What the documents come to.</summary>
/// <param name="Files">Null where nothing can be made of them.</param>
/// <param name="Refusal">Why not.</param>
/// <param name="Selection">Of each object whether it is in, and why.</param>
/// <param name="Notes">What an author should know.</param>
public sealed record RenderedFiles(
    PrometheusFiles? Files,
    string? Refusal,
    ImmutableArray<SelectedObject> Selection,
    ImmutableArray<string> Notes
)
{
    public static readonly RenderedFiles None = new(null, "nothing has been rendered yet", [], []);

    /// <summary>
    /// The same monitors and rules for the release, the shards and the retention that run now. Null where <see cref="Files"/> are.
    /// </summary>
    public PrometheusFiles? ForWhatRuns { get; init; }

    /// <summary>The same monitors and rules with the settings that were last at work. Null while none are refused.</summary>
    public PrometheusFiles? Fallback { get; init; }
}

/// <summary>One object, and whether this Prometheus has it.</summary>
/// <param name="Place">Where its document begins, as <c>path:line</c>; or that it is in the cluster.</param>
public sealed record SelectedObject(string Name, string Place, bool IsIn, string Reason)
{
    /// <summary>
    /// Why what its document says is not in force although it is selected; null where nothing is wrong. It may be in as it was before.
    /// </summary>
    public string? Fault { get; init; }

    /// <summary>What has become of an object with a fault; null where it has none.</summary>
    public string? LeftOut => Fault is null ? null : $"{Place}: {Name} {(IsIn ? "stays as it was last at work" : "is left out")}: {Fault}";
}
