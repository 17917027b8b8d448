using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Rollouts;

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

    private readonly Dictionary<string, IReadOnlyDictionary<ClusterKey, SourcedManifest>> _revisions = new()
    {
        [target.Revision] = target.Manifests.ToDictionary(manifest => manifest.Cluster),
    };

    private int? _retestedWaves;

    /// <summary>
    /// Returns a cluster's last report, even if a reconcile pass is pending. Changing the message of a hold causes such a pass, so the hold
    /// of a blocked cluster would otherwise alternate between two messages.
    /// </summary>
    public Func<ClusterKey, ClusterReport?>? FindLastReport { get; init; }

    /// <summary>The reason why clusters may only undo their changes, or null if clusters may start.</summary>
    public RolloutHold? Pause { get; init; }

    public Waves Waves => waves;

    public Rollout Rollout => rollout;

    public RolloutTarget Target => target;

    public DateTimeOffset Now => now;

    /// <summary>The manifests of the base revision whose clusters the target no longer defines.</summary>
    private List<ClusterManifest> RemovedManifests =>
        field ??= [
            .. ReadRevision(rollout.Base)
                .ExceptBy(ReadRevision(target.Revision).Keys.Concat(target.InvalidClusters), entry => entry.Key)
                .Select(entry => entry.Value.Manifest),
        ];

    /// <summary>
    /// Without a record, the operator cannot know whether the earlier waves have passed the spec that a cluster is waiting for. The waves
    /// before this index therefore repeat their soak time.
    /// </summary>
    private int RetestedWaves =>
        _retestedWaves ??= target.Manifests.Max(sourced =>
            rollout.IsMissing && target.IsLive(sourced.Manifest) ? waves.IndexOf(sourced.Manifest) : 0
        );

    public RolloutInput WithTarget(RolloutTarget other) =>
        new(waves, rollout, other, findReport, now) { FindLastReport = FindLastReport, Pause = Pause };

    public ImmutableArray<RolloutMember> ListMembers() =>
        [.. target.Manifests.Select(CreateMember).Concat(target.InvalidClusters.Select(CreateInvalidMember)).OrderBy(member => member.Key)];

    /// <summary>Returns the manifest that a cluster has received, or null if no known revision contains that manifest.</summary>
    public SourcedManifest? FindRunningManifest(ClusterKey cluster) =>
        ReadRevision(rollout.Entries.GetValueOrDefault(cluster)?.Revision ?? rollout.Base).GetValueOrDefault(cluster);

    /// <summary>Returns whether the base revision has a manifest that a waiting cluster can keep using.</summary>
    public bool HasActiveBase(ClusterKey cluster) =>
        ReadRevision(rollout.Base).GetValueOrDefault(cluster) is { Manifest.IsSuspended: false };

    private RolloutMember CreateMember(SourcedManifest sourced)
    {
        var manifest = sourced.Manifest;
        var before = FindBaseManifest(manifest);
        var effective = before?.Key == manifest.Key ? manifest.WithLastKnownGood(before) : manifest;
        var desired = ManifestDigest.FromManifest(effective);
        var entry = rollout.Entries.GetValueOrDefault(manifest.Key);
        var runningSpec = entry?.Spec ?? FindBaseSpec(manifest, before);
        var settled = FindSettledManifest(manifest.Key) ?? before;
        var wave = waves.IndexOf(manifest, settled);
        var isRetested = runningSpec is null && wave < RetestedWaves;
        var isUnreadable = desired.Spec != ManifestDigest.FromManifest(manifest).Spec;
        var settledManifest = entry?.SettledRevision is null ? before : FindSettledManifest(manifest.Key);
        var isRenamed = entry is null && before is not null && before.Key != manifest.Key;
        var member = CreateMember(manifest.Key, wave, desired, isRetested ? RolloutEntry.UnknownSpec : runningSpec, before) with
        {
            IsSuspended = manifest.IsSuspended,

            // A typo in the name of a canary creates a new cluster. Later waves then wait for that cluster instead of the original.
            StartsImmediately = isRetested || (isRenamed && !target.IsLive(manifest)),
            Settled = entry is null ? null : ComputeDigest(settledManifest, before),
            HasMoved = settled is not null && waves.IndexOf(settled) != waves.IndexOf(manifest),
            IsUnreadable = isUnreadable,
        };

        member = HealthRegressions.EvaluateMember(member, findReport(manifest.Key), before, effective, waves.All[wave].Soak);

        // The report of a cluster that is behind describes an older spec, which the newest revision may correct.
        if (member.IsBehind)
        {
            var undone = ReadRevision(entry?.UndoneRevision).GetValueOrDefault(manifest.Key)?.Manifest;
            member = member with { Undone = ComputeDigest(undone, before) };
        }
        else
        {
            member = member with { LostResource = SkippedResources.FindCausedByChange(findReport(manifest.Key), entry, before, effective) };
        }

        var isRecorded = member.RunningSpec is null || rollout.SeenRevision == target.Revision;
        return AddUnrecordedEdits(isRecorded ? member : AddEdits(member, sourced, before), sourced);
    }

    /// <summary>
    /// The labels of an invalid manifest are unknown, so the cluster remains in its previous wave. The cluster keeps its last accepted
    /// manifest, so only its report shows whether it is suspended.
    /// </summary>
    private RolloutMember CreateInvalidMember(ClusterKey cluster)
    {
        var baseManifest = ReadRevision(rollout.Base).GetValueOrDefault(cluster)?.Manifest;
        var running = FindRunningManifest(cluster)?.Manifest;
        var wave = running is null ? waves.IndexOf(cluster) : waves.IndexOf(running, FindSettledManifest(cluster) ?? baseManifest);
        return CreateMember(cluster, wave, desired: null, rollout.Entries.GetValueOrDefault(cluster)?.Spec, baseManifest) with
        {
            IsSuspended = findReport(cluster)?.Phase == ClusterPhase.Suspended,
            IsUnreadable = true,
            HasUnreadableEdits =
                rollout.SeenRevision != target.Revision
                && (ReadRevision(rollout.SeenRevision ?? rollout.Base).ContainsKey(cluster) || ChangesInvalidFiles(cluster, running)),
            Commits = [PlanText.ShortenCommit(target.Revision)],
        };
    }

    private RolloutMember CreateMember(ClusterKey cluster, int wave, ManifestDigest? desired, string? runningSpec, ClusterManifest? before)
    {
        var entry = rollout.Entries.GetValueOrDefault(cluster);
        var report = findReport(cluster);
        var lastReport = report ?? FindLastReport?.Invoke(cluster);
        var (outcome, since) = ClusterOutcomes.FromReport(report);

        // A failure lasts from its stored time, so that retries cannot extend the wait for a tolerated failure.
        var outcomeTime = entry is { HasFailed: true } && outcome != ClusterOutcome.Healthy ? entry.ChangedAt : since ?? now;
        var soakStart = entry?.ChangedAt > outcomeTime ? entry.ChangedAt : outcomeTime;
        return new(cluster, wave, desired, runningSpec)
        {
            Entry = entry,
            FormerSpecs = rollout.PreviousSpecs.GetValueOrDefault(cluster, []),
            Running = new(() => ComputeDigest(FindRunningManifest(cluster)?.Manifest, before), LazyThreadSafetyMode.None),
            Outcome = outcome,
            IsBlocked = ClusterOutcomes.IsBlocked(lastReport),
            Skipped = SkippedResources.ListDigests(lastReport, desired),
            Problems = HealthBaseline.ListDigests(lastReport, desired, target.Manifests.Count),
            SoakEnd = soakStart + waves.All[wave].Soak,
            Now = now,
        };
    }

    private RolloutMember AddEdits(RolloutMember member, SourcedManifest sourced, ClusterManifest? before)
    {
        var previous = ReadRevision(rollout.SeenRevision ?? rollout.Base).GetValueOrDefault(member.Key);
        var baseline = ComputeDigest(previous?.Manifest, before);
        var wasReadable = previous is not null && ManifestDigest.FromManifest(previous.Manifest).Spec == baseline?.Spec;
        if (baseline is null && member.IsBehind)
        {
            // The manifest was invalid, missing or named differently in the previous revision.
            baseline = member.Running.Value ?? (before is null ? null : ManifestDigest.FromManifest(before));
        }

        var edits = baseline is null && !member.IsBehind ? [] : member.Desired!.ListEditsSince(baseline);
        if (rollout.SeenRevision is null && baseline is not null && member.Running.Value is { } running && running.Spec != baseline.Spec)
        {
            // An earlier release started this rollout. The cluster is part of it even if the newest revision reverts the cluster.
            edits = [.. edits.UnionBy(running.ListEditsSince(baseline), edit => edit.Field)];
            if (!member.FormerSpecs.Contains(baseline.Spec))
            {
                member = member with { FormerSpecs = member.FormerSpecs.Insert(0, baseline.Spec) };
            }
        }

        if (edits.IsEmpty && !member.IsUnreadable)
        {
            return member;
        }

        return member with
        {
            Edits = [.. edits.Select(edit => edit with { Replaces = baseline?.FindDifferentList(edit.Field, member.Running.Value) })],
            HasUnreadableEdits =
                member.IsUnreadable && (wasReadable || ChangesInvalidFiles(member.Key, sourced.Manifest.WithLastKnownGood(before!))),
            IsReturning = previous is null,
            Previous = previous is null ? null : baseline,
            Commits = ListCommits(sourced, previous),
        };
    }

    /// <summary>
    /// Ensures that every difference between the running spec and Git belongs to a change. A difference is unrecorded if the manifest was
    /// invalid when it was committed, and has become valid without a commit.
    /// </summary>
    private RolloutMember AddUnrecordedEdits(RolloutMember member, SourcedManifest sourced)
    {
        if (!member.IsBehind || member.Running.Value is not { } running)
        {
            return member;
        }

        var recorded = rollout.Changes.SelectMany(change => change.Parts.GetValueOrDefault(member.Key)?.Edits ?? []).Concat(member.Edits);
        var recordedValues = recorded.Select(edit => (edit.Field, edit.Value)).ToHashSet();
        var unrecordedEdits = member.Desired!.ListEditsSince(running).RemoveAll(edit => recordedValues.Contains((edit.Field, edit.Value)));
        if (unrecordedEdits.IsEmpty || recordedValues.Any(edit => edit.Field == FieldEdit.EntireSpec))
        {
            return member;
        }

        var commits = member.Commits.Union(ListCommits(sourced, FindRunningManifest(member.Key)));
        return member with { Edits = member.Edits.AddRange(unrecordedEdits), Commits = [.. commits] };
    }

    /// <summary>Returns the manifest that a cluster last ran outside a rollout, or null if it is in the base revision or unknown.</summary>
    private ClusterManifest? FindSettledManifest(ClusterKey cluster) =>
        ReadRevision(rollout.Entries.GetValueOrDefault(cluster)?.SettledRevision).GetValueOrDefault(cluster)?.Manifest;

    private bool ChangesInvalidFiles(ClusterKey cluster, ClusterManifest? lastValid) =>
        (rollout.SeenRevision ?? rollout.Base) is not { } previous || target.ChangesInvalidFiles(cluster, lastValid, previous);

    /// <summary>Returns the commits that changed a manifest or its selected resources. The newest commit may be unrelated.</summary>
    private ImmutableArray<string> ListCommits(SourcedManifest current, SourcedManifest? previous)
    {
        return
        [
            .. ListSourceCommits(current)
                .Except(ListSourceCommits(previous))
                .DefaultIfEmpty(target.Revision)
                .Take(MaxCommits)
                .Select(PlanText.ShortenCommit),
        ];

        static IEnumerable<string> ListSourceCommits(SourcedManifest? manifest) =>
            manifest is null ? [] : manifest.Source.ResourceCommits.Values.Order(StringComparer.Ordinal).Prepend(manifest.Source.Commit);
    }

    /// <summary>Returns the cluster's manifest in the base revision. For a renamed cluster, this manifest has the old name.</summary>
    private ClusterManifest? FindBaseManifest(ClusterManifest document) =>
        ReadRevision(rollout.Base).GetValueOrDefault(document.Key)?.Manifest
        ?? RemovedManifests.Find(manifest =>
            manifest.Key.Domain == document.Key.Domain && manifest.Location.Path == document.Location.Path
        );

    private string? FindBaseSpec(ClusterManifest manifest, ClusterManifest? before)
    {
        if (before is not null)
        {
            return ManifestDigest.FromManifest(before).Spec;
        }

        return target.IsLive(manifest) ? RolloutEntry.UnknownSpec : null;
    }

    /// <summary>A selected resource that is invalid in a revision keeps its content from the base revision.</summary>
    private static ManifestDigest? ComputeDigest(ClusterManifest? manifest, ClusterManifest? before)
    {
        if (manifest is null)
        {
            return null;
        }

        return ManifestDigest.FromManifest(before?.Key == manifest.Key ? manifest.WithLastKnownGood(before) : manifest);
    }

    private IReadOnlyDictionary<ClusterKey, SourcedManifest> ReadRevision(string? revision)
    {
        if (revision is null)
        {
            return ImmutableDictionary<ClusterKey, SourcedManifest>.Empty;
        }

        if (!_revisions.TryGetValue(revision, out var manifests))
        {
            manifests = target.ReadRevision(revision);
            _revisions[revision] = manifests;
        }

        return manifests;
    }
}
