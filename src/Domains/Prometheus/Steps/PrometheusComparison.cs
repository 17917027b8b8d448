using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>Compares the desired and observed state of one Prometheus. This class has no side effects.</summary>
/// <param name="hashes">The functions that hash rendered objects.</param>
public sealed class PrometheusComparison(PrometheusDesired desired, PrometheusLive live, PrometheusHashes hashes) : ServerComparison
{
    private Lazy<PrometheusFiles?>? _files;

    /// <inheritdoc/>
    public override PrometheusDesired Desired { get; } = desired.WithRoomFor(live);

    /// <inheritdoc/>
    public override PrometheusLive Live => live;

    /// <inheritdoc/>
    public override PrometheusNames Names => live.Names;

    public PrometheusHashes Hashes => hashes;

    /// <inheritdoc/>
    public override ServerMessages Words => PrometheusBlockers.Words;

    /// <inheritdoc/>
    public override PrometheusFiles? DesiredFiles => live.Rendered.Files;

    /// <inheritdoc/>
    public override PrometheusFiles? Files => (_files ??= new(FilesForNow)).Value;

    /// <inheritdoc/>
    protected override PrometheusFiles? FilesForWhatRuns => live.Rendered.ForWhatRuns;

    /// <inheritdoc/>
    public override PrometheusFiles? Fallback => live.Rendered.Fallback;

    /// <inheritdoc/>
    public override (string Reason, string Remediation)? RenderingFault =>
        DesiredFiles is null
            ? (
                live.Rendered.Refusal ?? "cannot render the configuration",
                "Correct the manifest, Secret or permission named in the error. Until then, the operator leaves the Prometheus "
                    + "settings and pods unchanged"
            )
            : null;

    /// <inheritdoc/>
    public override Blocker? OtherOperatorBlocker => UpstreamSets.Blocks(live);

    /// <inheritdoc/>
    public override string DesiredHash => hashes.Desired(Desired);

    /// <inheritdoc/>
    public override string SetHash(int shard) => hashes.StatefulSet(Desired, shard);

    /// <inheritdoc/>
    public override string TemplateHash(int shard) => hashes.Template(Desired, shard);

    /// <inheritdoc/>
    public override string DesiredVersion => PrometheusRendering.VersionOf(Desired).ToString();

    /// <inheritdoc/>
    public override string? KeptVersion => Live.Kept?.Version.ToString();

    /// <inheritdoc/>
    public override string DisruptionBudgetHash(int shard) => hashes.DisruptionBudget(Desired, shard);

    /// <inheritdoc/>
    public override string ServiceHash => hashes.Service(Desired, live.ServiceHash);

    /// <inheritdoc/>
    public override bool IsServiceOfOurs => PrometheusRendering.IsGoverningService(Desired, live.ServiceHash);

    /// <inheritdoc/>
    public override ClaimTemplate? Claim => PrometheusRendering.Claim(Desired);

    /// <inheritdoc/>
    public override string ServiceName => PrometheusRendering.ServiceName(Desired);

    /// <inheritdoc/>
    public override string PodManagement => PrometheusRendering.PodManagement(Desired);

    /// <inheritdoc/>
    public override ImmutableArray<DataEffect> Losses => PrometheusLosses.Find(this);

    /// <inheritdoc/>
    public override bool IsRestartedByHand => Desired.Spec["updateStrategy"]["type"].Text == "OnDelete";

    /// <summary>
    /// True if new shards have not discovered their targets yet. The existing shards keep scraping those targets in the meantime.
    /// </summary>
    public bool WaitsForShards => Desired.Replicas > 0 && live.WaitsForShares(Desired.Shards);

    /// <inheritdoc/>
    public override ShardSetLive SetAfter(int shard, int replicas, string uid) =>
        new(uid, SetHash(shard), replicas, Terminating: false)
        {
            TemplateHash = TemplateHash(shard),
            Version = DesiredVersion,
            ServiceName = ServiceName,
            PodManagement = PodManagement,
            Claim = Claim,
            Layout = Desired.Layout,
        };

    /// <inheritdoc/>
    public override bool RunsPublished(ShardLive shard, ReplicaLive replica) =>
        replica.Process() is { ReloadSucceeded: true, Ready: true } server
        && HasRead(shard, server)
        && server.JobMarks.SetEquals(shard.JobMarks());

    /// <inheritdoc/>
    public override bool IsLoading(ShardLive shard, ReplicaLive replica) => replica.Process() is { } server && HasRead(shard, server);

    /// <inheritdoc/>
    public override bool IsPublished(ServerFiles files) =>
        Differing(files, live.Shards.Select(shard => shard.Index)).IsEmpty
        && live.RuleDigests.OfType<string>().SequenceEqual(((PrometheusFiles)files).Rules.Select(rules => rules.Digest));

    /// <inheritdoc/>
    public override bool HasPublishedOtherThan(ServerFiles files)
    {
        var rules = ((PrometheusFiles)files).Rules;
        var written = live.Shards.Where(shard => shard.ConfigurationDigest is not null).Select(shard => shard.Index);
        return !Differing(files, written).IsEmpty
            || live.RuleDigests.Where((digest, index) => digest is not null && digest != rules.ElementAtOrDefault(index)?.Digest).Any();
    }

    /// <summary>
    /// Returns true if a new pod can safely start with these files. The files are unsafe if the pod reads retention from the configuration
    /// and the files set no retention. Such a pod would apply the default retention and delete all data older than 15 days.
    /// </summary>
    public override bool CanStartWith(ServerFiles files) =>
        !live.HasRetentionInFiles || ((PrometheusFiles)files).Shards[0].Text.Contains("\n    retention:\n", StringComparison.Ordinal);

    /// <inheritdoc/>
    public override ImmutableArray<int> Differing(ServerFiles files, IEnumerable<int> shards)
    {
        var texts = ((PrometheusFiles)files).Shards;
        return [.. shards.Where(shard => shard < texts.Length && live.Shard(shard)?.ConfigurationDigest != texts[shard].Digest)];
    }

    /// <inheritdoc/>
    public override int ShardsIn(ServerFiles files) => ((PrometheusFiles)files).Shards.Length;

    /// <inheritdoc/>
    public override ImmutableSortedDictionary<string, string> GetResourceDigests(ServerFiles files) =>
        ResourceDigests.GetDigests((PrometheusFiles)files);

    /// <inheritdoc/>
    public override bool CanRead(FileLayout layout, ServerFiles files) => layout.Covers((PrometheusFiles)files);

    /// <inheritdoc/>
    public override bool CanLoad(ShardLive shard, ReplicaLive replica, ServerFiles files) =>
        TargetShares.CanLoad(this, shard, replica, (PrometheusFiles)files);

    /// <inheritdoc/>
    public override bool HasPendingReplica(ServerFiles files)
    {
        var scraping = ((PrometheusFiles)files).Shards.Select((text, index) => (text, index)).Where(entry => entry.text.ScrapingShards > 0);
        return Desired.Replicas > 0
            && scraping.Any(entry => live.Shard(entry.index) is not { Set: not null } there || !there.Staying.Any(Serves));
    }

    /// <summary>
    /// Returns true if a process has loaded a manual edit that was undone before the operator observed it. Such a process reports the
    /// expected digest markers, but the configuration or rules that it reports have changed.
    /// </summary>
    public override bool HasReadAnEdit(ShardLive shard, ReplicaLive replica) =>
        ShownBy(shard, replica) is { } shows
        && live.Shown.GetValueOrDefault(Replica(shard, replica)) is { } known
        && known.Of == shows.Of
        && known.Digest != shows.Digest;

    /// <inheritdoc/>
    public override Decision<ServerStep>? JudgeFirst(ShardLive shard) => CanaryComparison.Judge(this, shard);

    /// <inheritdoc/>
    public override Decision<ServerStep>? JudgeWait() => StuckUpgrade.Find(this);

    /// <inheritdoc/>
    public override ServerStep.Restart Restart(ShardLive shard, ReplicaLive replica) =>
        new PrometheusStep.RestartReplica(shard.Index, replica.Ordinal, replica.PodUid);

    /// <inheritdoc/>
    public override ServerStep.ApplySet ApplySet(int shard, int replicas, bool isNew) =>
        new PrometheusStep.ApplyShard(shard, replicas, isNew) { OnEachNode = Desired.OnEachNode };

    /// <inheritdoc/>
    protected override bool IsMoreToRemember =>
        live.Confirmed is { Sources: null } or { Own: null }
        || Shown.Any(shown => live.Shown.GetValueOrDefault(shown.Key)?.Of != shown.Value.Of);

    /// <inheritdoc/>
    public override PrometheusLive Remember(ServerFiles files, bool isAllSo, DateTimeOffset now)
    {
        var loaded = (PrometheusLive)base.Remember(files, isAllSo, now) with { Shown = Shown };
        return !isAllSo
            ? loaded
            : loaded with
            {
                Kept = new(PrometheusRendering.VersionOf(Desired), Desired.Retention),
                Removed = Running
                    .Where(shard => shard.Index >= Desired.Shards)
                    .ToImmutableSortedDictionary(shard => shard.Index, shard => live.Removed.GetValueOrDefault(shard.Index, now)),
            };
    }

    /// <summary>
    /// The digest of the configuration and rules that each replica reports, keyed by pod name. A replica is included only after it has
    /// loaded the files that the operator last wrote.
    /// </summary>
    private ImmutableSortedDictionary<string, ReplicaReportedDigest> Shown =>
        Current
            .Select(entry => (Name: Replica(entry.Shard, entry.Replica), Shows: ShownBy(entry.Shard, entry.Replica)))
            .Where(entry => entry.Shows is not null)
            .ToImmutableSortedDictionary(entry => entry.Name, entry => entry.Shows!, StringComparer.Ordinal);

    /// <summary>True if the manifest shortens the retention and the resulting data loss has not been approved.</summary>
    private bool KeepsHistory => !live.Approval.Effects.Contains(Desired.Retention.Effect) && PrometheusLosses.ShortensRetention(this);

    private PrometheusFiles? FilesForNow()
    {
        var keepsHistory = KeepsHistory;
        if (
            keepsHistory
            && live.Rendered.ForWhatRuns is null
            && VersionGates.Storage.Retention.Admits(PrometheusRendering.VersionOf(Desired))
        )
        {
            // The files from Git contain the shorter retention, so they must not be published yet.
            return null;
        }

        var waits = WaitsForShards || keepsHistory || live.VersionLeftServing is not null || !Active.All(IsTemplateAsDesired);
        var files = waits || DesiredFiles is null ? live.Rendered.ForWhatRuns ?? DesiredFiles : DesiredFiles;
        return files is null || Active.All(shard => shard.Set!.IsOthers || shard.Set.Layout.Covers(files)) ? files : null;
    }

    private bool HasRead(ShardLive shard, PrometheusProcess server) =>
        shard.ConfigurationMark() is { } published && server.ConfigurationMark == published && server.RuleMarks.SetEquals(live.RuleMarks);

    private ReplicaReportedDigest? ShownBy(ShardLive shard, ReplicaLive replica) =>
        replica.Process() is { Shown: { } shown } server && RunsPublished(shard, replica)
            ? new(Digests.Combine([shard.ConfigurationMark()!, .. live.RuleMarks, replica.TemplateHash ?? "", server.Version]), shown)
            : null;
}
