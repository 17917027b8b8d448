using System.Collections.Immutable;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Returns a repository's manifests at a revision, keyed by cluster. The result is empty if the revision is missing.</summary>
internal delegate IReadOnlyDictionary<ClusterKey, SourcedDocument> DocumentsAt(string revision);

/// <summary>Returns whether the files that contain a cluster's validation errors have changed since an earlier revision.</summary>
/// <param name="lastValid">The last valid manifest of the cluster, or null if it is unknown.</param>
internal delegate bool InvalidFilesChanged(ClusterKey cluster, ClusterDocument? lastValid, string since);

/// <summary>A revision to roll out. This is either the newest revision of a repository or the result of merging a pull request.</summary>
/// <param name="Documents">The valid manifests of the revision.</param>
/// <param name="Unusable">The existing clusters whose manifests in the revision are invalid.</param>
/// <param name="IsWhole">Whether every manifest in the revision can be applied, so that no cluster depends on an older revision.</param>
/// <param name="IsLive">
/// Returns whether a cluster is running with a spec that differs from the manifest. This function is used only if no earlier revision is
/// available for comparison.
/// </param>
internal sealed record RolloutTarget(
    string Revision,
    IReadOnlyCollection<SourcedDocument> Documents,
    IReadOnlyCollection<ClusterKey> Unusable,
    bool IsWhole,
    DocumentsAt At,
    Func<ClusterDocument, bool> IsLive,
    InvalidFilesChanged ChangesInvalidFiles
);

/// <summary>Combines the stored rollout, Git and the clusters' reports into the facts on which the planner decides.</summary>
/// <param name="findReport">Returns a cluster's report, or null if the cluster has not been reconciled since its last change.</param>
internal sealed class RolloutInput(
    Waves waves,
    Rollout rollout,
    RolloutTarget target,
    Func<ClusterKey, ClusterReport?> findReport,
    DateTimeOffset now
)
{
    private const int MaxCommits = 3;

    private readonly Dictionary<string, IReadOnlyDictionary<ClusterKey, SourcedDocument>> _revisions = new()
    {
        [target.Revision] = target.Documents.ToDictionary(document => document.Cluster),
    };

    /// <summary>
    /// Returns a cluster's last report, even if a reconcile pass is pending. Changing the message of a hold causes such a pass, so the hold
    /// of a blocked cluster would otherwise alternate between two messages.
    /// </summary>
    public Func<ClusterKey, ClusterReport?>? FindLastReport { get; init; }

    public Waves Waves => waves;

    public Rollout Rollout => rollout;

    public RolloutTarget Target => target;

    public DateTimeOffset Now => now;

    /// <summary>The manifests of the base revision whose clusters the target no longer defines.</summary>
    private List<ClusterDocument> Removed =>
        field ??= [
            .. Read(rollout.Base)
                .ExceptBy(Read(target.Revision).Keys.Concat(target.Unusable), known => known.Key)
                .Select(known => known.Value.Document),
        ];

    public RolloutInput WithTarget(RolloutTarget other) => new(waves, rollout, other, findReport, now) { FindLastReport = FindLastReport };

    public ImmutableArray<RolloutMember> ListMembers() =>
        [.. target.Documents.Select(CreateMember).Concat(target.Unusable.Select(CreateInvalidMember)).OrderBy(member => member.Key)];

    /// <summary>Returns the manifest that a cluster has received, or null if no known revision contains that manifest.</summary>
    public SourcedDocument? FindRunning(ClusterKey cluster) =>
        Read(rollout.Entries.GetValueOrDefault(cluster)?.Revision ?? rollout.Base).GetValueOrDefault(cluster);

    /// <summary>Returns whether the base revision has a manifest that a waiting cluster can keep using.</summary>
    public bool HasActiveBase(ClusterKey cluster) => Read(rollout.Base).GetValueOrDefault(cluster) is { Document.IsSwitchedOff: false };

    private RolloutMember CreateMember(SourcedDocument sourced)
    {
        var document = sourced.Document;
        var before = FindBase(document);
        var followed = before?.Key == document.Key ? document.After(before) : document;
        var wanted = ManifestDigest.For(followed);
        var entry = rollout.Entries.GetValueOrDefault(document.Key);
        var running = entry?.Spec ?? FindBaseSpec(document, before);
        var isUnreadable = wanted.Spec != ManifestDigest.For(document).Spec;
        var member = CreateMember(document.Key, waves.IndexOf(document, before), wanted, running, before) with
        {
            IsSuspended = document.IsSwitchedOff,

            // A typo in the name of a canary creates a new cluster. Later waves then wait for that cluster instead of the original.
            IsNew = entry is null && before is not null && before.Key != document.Key && !target.IsLive(document),
            IsUnreadable = isUnreadable,
            LacksPart = isUnreadable || (before?.Key == document.Key && SkipsEditedResource(before, followed)),
        };
        return running is null || rollout.Seen == target.Revision ? member : AddEdits(member, sourced, before);
    }

    /// <summary>
    /// The labels of an invalid manifest are unknown, so the cluster remains in its previous wave. The cluster keeps its last accepted
    /// manifest, so only its report shows whether it is suspended.
    /// </summary>
    private RolloutMember CreateInvalidMember(ClusterKey cluster)
    {
        var before = Read(rollout.Base).GetValueOrDefault(cluster)?.Document;
        var running = FindRunning(cluster)?.Document;
        var wave = running is null ? waves.IndexOf(cluster) : waves.IndexOf(running, before);
        return CreateMember(cluster, wave, wanted: null, rollout.Entries.GetValueOrDefault(cluster)?.Spec, before) with
        {
            IsSuspended = findReport(cluster)?.Phase == ClusterPhase.Suspended,
            IsUnreadable = true,
            HasUnreadableEdits =
                rollout.Seen != target.Revision
                && (Read(rollout.Seen ?? rollout.Base).ContainsKey(cluster) || ChangesInvalidFiles(cluster, running)),
            Commits = [PlanText.ShortCommit(target.Revision)],
        };
    }

    private RolloutMember CreateMember(ClusterKey cluster, int wave, ManifestDigest? wanted, string? running, ClusterDocument? before)
    {
        var entry = rollout.Entries.GetValueOrDefault(cluster);
        var report = findReport(cluster);
        var (outcome, since) = ClusterOutcomes.FromReport(report);

        // A failure lasts from its stored time, so that retries cannot extend the wait for a tolerated failure.
        var reached = entry is { HasFailed: true } && outcome != ClusterOutcome.Healthy ? entry.At : since ?? now;
        return new(cluster, wave, wanted, running)
        {
            Entry = entry,
            Former = rollout.Former.GetValueOrDefault(cluster, []),
            Running = new(() => DigestOf(FindRunning(cluster), before), LazyThreadSafetyMode.None),
            Outcome = outcome,
            IsBlocked = ClusterOutcomes.IsBlocked(report ?? FindLastReport?.Invoke(cluster)),
            SoakEnd = (entry?.At > reached ? entry.At : reached) + waves.All[wave].Soak,
            Now = now,
        };
    }

    private RolloutMember AddEdits(RolloutMember member, SourcedDocument sourced, ClusterDocument? before)
    {
        var previous = Read(rollout.Seen ?? rollout.Base).GetValueOrDefault(member.Key);
        var since = DigestOf(previous, before);
        var wasReadable = previous is not null && ManifestDigest.For(previous.Document).Spec == since?.Spec;
        if (since is null && member.IsBehind)
        {
            // The manifest was invalid, missing or named differently in the previous revision.
            since = member.Running.Value ?? (before is null ? null : ManifestDigest.For(before));
        }

        var edits = since is null && !member.IsBehind ? [] : member.Wanted!.ListEditsSince(since);
        if (rollout.Seen is null && since is not null && member.Running.Value is { } running && running.Spec != since.Spec)
        {
            // An earlier release started this rollout. The cluster is part of it even if the newest revision reverts the cluster.
            edits = [.. edits.UnionBy(running.ListEditsSince(since), edit => edit.Field)];
            member = member with { Former = member.Former.Contains(since.Spec) ? member.Former : member.Former.Insert(0, since.Spec) };
        }

        return edits.IsEmpty && !member.IsUnreadable
            ? member
            : member with
            {
                Edits = edits,
                HasUnreadableEdits =
                    member.IsUnreadable && (wasReadable || ChangesInvalidFiles(member.Key, sourced.Document.After(before!))),
                IsReturning = previous is null,
                Commits = ListCommits(sourced, previous),
            };
    }

    private bool ChangesInvalidFiles(ClusterKey cluster, ClusterDocument? lastValid) =>
        (rollout.Seen ?? rollout.Base) is not { } previous || target.ChangesInvalidFiles(cluster, lastValid, previous);

    /// <summary>Returns the commits that changed a manifest or its selected resources. The newest commit may be unrelated.</summary>
    private ImmutableArray<string> ListCommits(SourcedDocument current, SourcedDocument? previous)
    {
        return [.. Of(current).Except(Of(previous)).DefaultIfEmpty(target.Revision).Take(MaxCommits).Select(PlanText.ShortCommit)];

        static IEnumerable<string> Of(SourcedDocument? document) =>
            document is null ? [] : document.Source.PartCommits.Values.Order(StringComparer.Ordinal).Prepend(document.Source.Commit);
    }

    /// <summary>Returns the cluster's manifest in the base revision. For a renamed cluster, this manifest has the old name.</summary>
    private ClusterDocument? FindBase(ClusterDocument document) =>
        Read(rollout.Base).GetValueOrDefault(document.Key)?.Document
        ?? Removed.Find(one => one.Key.Domain == document.Key.Domain && one.Location.Path == document.Location.Path);

    private string? FindBaseSpec(ClusterDocument document, ClusterDocument? before)
    {
        if (before is not null)
        {
            return ManifestDigest.For(before).Spec;
        }

        return target.IsLive(document) ? RolloutEntry.UnknownSpec : null;
    }

    /// <summary>A selected resource that is invalid in a revision keeps its content from the base revision.</summary>
    private static ManifestDigest? DigestOf(SourcedDocument? sourced, ClusterDocument? before) =>
        sourced?.Document is { } document ? ManifestDigest.For(before?.Key == document.Key ? document.After(before) : document) : null;

    /// <summary>Returns true if the change modifies a monitor, rule or AlertmanagerConfig that the cluster skipped.</summary>
    private bool SkipsEditedResource(ClusterDocument before, ClusterDocument followed) =>
        findReport(followed.Key) is { LeftOut.IsEmpty: false } report
        && !SkippedByChange.FindEdited(FieldChange.Between(before.Fields, followed.Fields), report.LeftOut).IsEmpty;

    private IReadOnlyDictionary<ClusterKey, SourcedDocument> Read(string? revision)
    {
        if (revision is null)
        {
            return ImmutableDictionary<ClusterKey, SourcedDocument>.Empty;
        }

        return _revisions.TryGetValue(revision, out var known) ? known : _revisions[revision] = target.At(revision);
    }
}
