using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Returns a repository's manifests at a revision, keyed by cluster.</summary>
internal delegate IReadOnlyDictionary<ClusterKey, SourcedDocument> DocumentsAt(string revision);

/// <summary>A cluster that keeps running an older revision while it waits for the rollout.</summary>
/// <param name="Why">The reason why the cluster is waiting.</param>
/// <param name="Document">The manifest that the cluster still uses, or null if no known revision contains that manifest.</param>
internal sealed record HeldCluster(Blocker Why, SourcedDocument? Document);

/// <summary>Rolls out a repository's revisions to its clusters in waves.</summary>
internal sealed class RepositoryRollout(
    string repository,
    Waves waves,
    RepositoryRecords records,
    ClusterReportStore known,
    TimeProvider time
)
{
    private static readonly Blocker Stopped = new(
        AdmissionBlockers.WaveNotBegun,
        "the rollout is paused because the operator is not currently allowed to make changes",
        "The rollout resumes automatically when changes are allowed again"
    );

    private readonly string _key = $"{repository}.rollout";
    private volatile Rollout? _rollout;
    private volatile RolloutPlan? _plan;
    private bool _isForgotten;

    /// <summary>The outcome of each cluster that has started the change, as of the last call to <c>DecideAsync</c>.</summary>
    private ImmutableDictionary<ClusterKey, ClusterOutcome> _judged = ImmutableDictionary<ClusterKey, ClusterOutcome>.Empty;

    public Waves Waves => waves;

    /// <summary>The progress of the rollout, or null if no rollout is in progress.</summary>
    public RolloutReport? Report => _plan?.Report;

    /// <summary>
    /// The next time at which a wave's soak time ends, which may let more clusters start. Null if no soak time is running.
    /// </summary>
    public DateTimeOffset? Due => Report is null ? null : _plan?.Due;

    /// <summary>
    /// True if a cluster's outcome has changed since the last call to <c>DecideAsync</c>. The new outcome may advance or stop the rollout.
    /// </summary>
    public bool IsNews => _judged.Any(judged => judged.Value != OutcomeOf(judged.Key).Outcome);

    /// <summary>Returns whether the cluster's outcome can affect the rollout.</summary>
    public bool Concerns(ClusterKey cluster) => _judged.ContainsKey(cluster);

    /// <summary>Decides which clusters receive a revision now, and persists the decision.</summary>
    /// <param name="documents">The valid manifests of the revision.</param>
    /// <param name="unusable">The existing clusters whose manifests in the revision are invalid.</param>
    /// <param name="isLive">
    /// Returns whether a cluster is running with a spec that differs from the manifest. This function is used only if no earlier revision
    /// is available for comparison.
    /// </param>
    /// <param name="isWhole">Whether every manifest in the revision can be applied.</param>
    /// <returns>The clusters that are held at an older revision.</returns>
    /// <exception cref="IOException">The decision cannot be persisted, so no cluster may start the change.</exception>
    public async Task<IReadOnlyDictionary<ClusterKey, HeldCluster>> DecideAsync(
        string revision,
        IReadOnlyCollection<ClusterDocument> documents,
        IReadOnlyCollection<ClusterKey> unusable,
        DocumentsAt at,
        Func<ClusterDocument, bool> isLive,
        bool isWhole,
        CancellationToken cancellationToken
    )
    {
        if (waves.IsEmpty)
        {
            await ForgetAsync(cancellationToken);
            return ImmutableDictionary<ClusterKey, HeldCluster>.Empty;
        }

        var rollout = _rollout ??= Rollout.Read(await records.ReadAsync(_key, cancellationToken) ?? "");
        var read = new Dictionary<string, IReadOnlyDictionary<ClusterKey, SourcedDocument>>();
        List<ClusterDocument>? gone = null;
        var clusters = documents.Select(Judge).Concat(unusable.Select(JudgeUnusable)).ToList();
        var plan = RolloutPlanner.Decide(waves, rollout, revision, clusters, isWhole, time.GetUtcNow());
        if (!await records.WriteAsync(_key, plan.Rollout.Write(), cancellationToken))
        {
            plan = plan with
            {
                Rollout = rollout,
                Begins = [],
                Held = plan.Held.AddRange(plan.Begins.Select(cluster => KeyValuePair.Create(cluster, Stopped))),
            };
        }

        _judged = clusters
            .Where(cluster => plan.Rollout.Begun.ContainsKey(cluster.Key))
            .ToImmutableDictionary(cluster => cluster.Key, cluster => cluster.Outcome)
            // Reset the outcome of clusters that start the change now, because their previous outcome refers to the old spec.
            .SetItems(plan.Begins.Select(cluster => KeyValuePair.Create(cluster, ClusterOutcome.UnderWay)));
        _rollout = plan.Rollout;
        _plan = plan;
        return plan.Held.ToDictionary(held => held.Key, held => new HeldCluster(held.Value, InForce(held.Key)));

        RolloutCluster Judge(ClusterDocument document)
        {
            var former = rollout.Base is { } @base && @base != revision ? FindFormer(document, Read(@base)) : null;
            if (former is not null && former.Key != document.Key)
            {
                return JudgeRenamed(document, former);
            }

            var followed = former is null ? document : document.After(former);
            var wanted = Digest(followed);
            var (outcome, since) = document.IsSwitchedOff ? (ClusterOutcome.SwitchedOff, null) : OutcomeOf(document.Key);
            var before = rollout.Base == revision ? wanted : DigestBefore(document, former);
            return new(document.Key, waves.IndexOf(document, former), wanted, before, outcome, since)
            {
                LacksPart = former is not null && (wanted != Digest(document) || LeavesOutChange(former, followed)),
            };
        }

        string? DigestBefore(ClusterDocument document, ClusterDocument? former)
        {
            if (former is not null)
            {
                return Digest(former);
            }

            return isLive(document) ? "unknown" : null;
        }

        // A typo in the name of a canary cluster creates a new cluster, which starts immediately. Later waves wait for the new cluster
        // instead of the original canary. Once the new cluster is running, it receives further changes with its wave as usual.
        RolloutCluster JudgeRenamed(ClusterDocument document, ClusterDocument former)
        {
            var (outcome, since) = document.IsSwitchedOff ? (ClusterOutcome.SwitchedOff, null) : OutcomeOf(document.Key);
            return new(document.Key, waves.IndexOf(document, former), Digest(document), Digest(former), outcome, since)
            {
                IsNew = !isLive(document),
            };
        }

        ClusterDocument? FindFormer(ClusterDocument document, IReadOnlyDictionary<ClusterKey, SourcedDocument> before)
        {
            if (before.TryGetValue(document.Key, out var same))
            {
                return same.Document;
            }

            gone ??=
            [
                .. before
                    .ExceptBy(documents.Select(defined => defined.Key).Concat(unusable), known => known.Key)
                    .Select(known => known.Value.Document),
            ];
            return gone.Find(one => one.Key.Domain == document.Key.Domain && one.Location.Path == document.Location.Path);
        }

        // The labels of an invalid manifest are unknown, so the cluster remains in its previous wave.
        RolloutCluster JudgeUnusable(ClusterKey cluster)
        {
            var former = InForce(cluster)?.Document;
            var (outcome, since) = former is { IsSwitchedOff: true } ? (ClusterOutcome.SwitchedOff, null) : OutcomeOf(cluster);
            var wave = former is null ? waves.IndexOf(cluster) : waves.IndexOf(former);
            return new(cluster, wave, Wanted: "", InForce: null, outcome, since) { IsUnusable = true };
        }

        SourcedDocument? InForce(ClusterKey cluster) =>
            (rollout.Begun.GetValueOrDefault(cluster)?.Revision ?? rollout.Base) is { } followed
            && Read(followed).TryGetValue(cluster, out var document)
                ? document
                : null;

        IReadOnlyDictionary<ClusterKey, SourcedDocument> Read(string commit) =>
            read.TryGetValue(commit, out var known) ? known : read[commit] = at(commit);
    }

    /// <summary>
    /// Clears the stored rollout state after waves are removed from the configuration. If waves were enabled again later, the stale state
    /// would hold clusters at an old revision.
    /// </summary>
    private async Task ForgetAsync(CancellationToken cancellationToken)
    {
        if (!_isForgotten)
        {
            var record = await records.ReadAsync(_key, cancellationToken);
            _isForgotten = string.IsNullOrEmpty(record) || await records.WriteAsync(_key, "", cancellationToken);
        }
    }

    /// <summary>Returns true if the change modifies a monitor, rule or AlertmanagerConfig that the cluster skipped.</summary>
    private bool LeavesOutChange(ClusterDocument former, ClusterDocument followed) =>
        known.Find(repository, followed.Key) is { LeftOut.IsEmpty: false } report
        && !SkippedByChange.FindEdited(FieldChange.Between(former.Fields, followed.Fields), report.LeftOut).IsEmpty;

    private static string Digest(ClusterDocument document) =>
        ContentDigest.Compute(
            document
                .DesiredFields.Where(field => !ClusterDocument.IsSwitch(field.Key))
                .SelectMany(field => new[] { field.Key, field.Value })
        );

    private (ClusterOutcome Outcome, DateTimeOffset? Since) OutcomeOf(ClusterKey cluster) =>
        ClusterOutcomes.FromReport(known.IsPending(cluster) ? null : known.Find(repository, cluster));
}
