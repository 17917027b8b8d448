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

/// <summary>What a repository says of its clusters at one revision, by cluster.</summary>
internal delegate IReadOnlyDictionary<ClusterKey, SourcedDocument> DocumentsAt(string revision);

/// <summary>A cluster that does not follow the newest revision yet.</summary>
/// <param name="Why">What it waits for.</param>
/// <param name="Document">What is in force for it; null where no revision is known that has it.</param>
internal sealed record HeldCluster(Blocker Why, SourcedDocument? Document);

/// <summary>Has the clusters of one repository follow it in waves.</summary>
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
        "the operator changes nothing now, so that no cluster begins to follow git",
        "It resumes automatically when the operator may change clusters again"
    );

    private readonly string _key = $"{repository}.rollout";
    private volatile Rollout? _rollout;
    private volatile RolloutPlan? _plan;
    private bool _isForgotten;

    /// <summary>What had become of each cluster that has begun, when the last decision was made.</summary>
    private ImmutableDictionary<ClusterKey, ClusterOutcome> _judged = ImmutableDictionary<ClusterKey, ClusterOutcome>.Empty;

    public Waves Waves => waves;

    /// <summary>Null while every cluster is as git says.</summary>
    public RolloutReport? Report => _plan?.Report;

    /// <summary>When time alone lets further clusters begin; null where it does not.</summary>
    public DateTimeOffset? Due => Report is null ? null : _plan?.Due;

    /// <summary>Whether what has become of a cluster since the last decision may let others begin, or stop them.</summary>
    public bool IsNews => _judged.Any(judged => judged.Value != OutcomeOf(judged.Key).Outcome);

    /// <summary>Whether others may wait for what becomes of the cluster.</summary>
    public bool Concerns(ClusterKey cluster) => _judged.ContainsKey(cluster);

    /// <summary>Decides which clusters follow a revision now, and remembers it.</summary>
    /// <param name="documents">Those of the revision that can be followed.</param>
    /// <param name="unusable">Clusters that are there, and whose documents in the revision cannot be followed.</param>
    /// <param name="isLive">Whether a cluster is there with another spec than the document's, where no revision tells.</param>
    /// <param name="isWhole">Nothing of the revision is left out.</param>
    /// <returns>The clusters that do not follow it yet.</returns>
    /// <exception cref="IOException">It cannot be remembered: nothing may begin.</exception>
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
            // What they were before they began is no news once they have.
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

        // A slip in the name of a canary makes a new cluster of it, which begins at once. Others wait for it as they would have for the
        // former one. As soon as it is live, it waits for its wave as any other.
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

        // Its labels are not known, so it stays in the wave that it was in.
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

    /// <summary>Clears the record of former waves. Were waves configured again, it would hold clusters at the revision of then.</summary>
    private async Task ForgetAsync(CancellationToken cancellationToken)
    {
        if (!_isForgotten)
        {
            var record = await records.ReadAsync(_key, cancellationToken);
            _isForgotten = string.IsNullOrEmpty(record) || await records.WriteAsync(_key, "", cancellationToken);
        }
    }

    /// <summary>Returns whether the cluster goes on without a monitor, rule or AlertmanagerConfig that the change is about.</summary>
    private bool LeavesOutChange(ClusterDocument former, ClusterDocument followed) =>
        known.Find(repository, followed.Key) is { LeftOut.IsEmpty: false } report
        && !LeftOutParts.Changed(FieldChange.Between(former.Fields, followed.Fields), report.LeftOut).IsEmpty;

    private static string Digest(ClusterDocument document) =>
        ContentDigest.Compute(
            document
                .DesiredFields.Where(field => !ClusterDocument.IsSwitch(field.Key))
                .SelectMany(field => new[] { field.Key, field.Value })
        );

    private (ClusterOutcome Outcome, DateTimeOffset? Since) OutcomeOf(ClusterKey cluster) =>
        ClusterOutcomes.FromReport(known.IsPending(cluster) ? null : known.Find(repository, cluster));
}
