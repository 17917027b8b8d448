using GitOpsOperator.Reconcile.Plans.Text;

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

    private readonly Dictionary<string, IReadOnlyDictionary<ClusterKey, SourcedManifest>> _manifestsByRevision = new()
    {
        [target.Revision] = target.Manifests.ToDictionary(manifest => manifest.Cluster),
    };

    private int? _retestedWaveCount;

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

    private string? PreviousRevision => rollout.SeenRevision ?? rollout.Base;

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
    private int RetestedWaveCount =>
        _retestedWaveCount ??= target.Manifests.Max(sourcedManifest =>
            rollout.IsMissing && target.IsLive(sourcedManifest.Manifest) ? waves.IndexOf(sourcedManifest.Manifest) : 0
        );

    public RolloutInput WithTarget(RolloutTarget newTarget) =>
        new(waves, rollout, newTarget, findReport, now) { FindLastReport = FindLastReport, Pause = Pause };

    public ImmutableArray<RolloutMember> ListMembers() =>
        [
            .. target
                .Manifests.Select(CreateValidMember)
                .Concat(target.InvalidClusters.Select(CreateInvalidMember))
                .OrderBy(member => member.Key),
        ];

    /// <summary>Returns the manifest that a cluster has received, or null if no known revision contains that manifest.</summary>
    public SourcedManifest? FindRunningManifest(ClusterKey cluster) =>
        ReadRevision(rollout.Entries.GetValueOrDefault(cluster)?.Revision ?? rollout.Base).GetValueOrDefault(cluster);

    /// <summary>Returns whether the base revision has a manifest that a waiting cluster can keep using.</summary>
    public bool HasActiveBase(ClusterKey cluster) =>
        ReadRevision(rollout.Base).GetValueOrDefault(cluster) is { Manifest.IsSuspended: false };

    private RolloutMember CreateValidMember(SourcedManifest sourcedManifest)
    {
        var manifest = sourcedManifest.Manifest;
        var baseManifest = FindBaseManifest(manifest);
        var effectiveManifest = baseManifest?.Key == manifest.Key ? manifest.WithLastKnownGood(baseManifest) : manifest;
        var member = CreateMemberInWave(manifest, baseManifest, ManifestDigest.FromManifest(effectiveManifest));
        var soak = waves.All[member.WaveIndex].Soak;
        member = HealthRegressions.EvaluateMember(member, findReport(manifest.Key), baseManifest, effectiveManifest, soak);

        // The report of a cluster that is behind describes an older spec, which the newest revision may correct.
        if (member.IsBehind)
        {
            var undoneManifest = ReadRevision(member.Entry?.UndoneRevision).GetValueOrDefault(manifest.Key)?.Manifest;
            member = member with { UndoneManifest = ComputeDigest(undoneManifest, baseManifest) };
        }
        else
        {
            var lostResource = SkippedResources.FindResourceSkippedByChange(
                findReport(manifest.Key),
                member.Entry,
                baseManifest,
                effectiveManifest
            );
            member = member with { LostResource = lostResource };
        }

        var isRevisionUnrecorded = member.RunningSpec is not null && rollout.SeenRevision != target.Revision;
        if (isRevisionUnrecorded)
        {
            member = AddNewestRevisionEdits(member, sourcedManifest, baseManifest);
        }

        return AddUnrecordedEdits(member, sourcedManifest);
    }

    private RolloutMember CreateMemberInWave(ClusterManifest manifest, ClusterManifest? baseManifest, ManifestDigest desired)
    {
        var entry = rollout.Entries.GetValueOrDefault(manifest.Key);
        var runningSpecDigest = entry?.Spec ?? FindBaseSpecDigest(manifest, baseManifest);
        var manifestBeforeRollout = FindSettledManifest(manifest.Key) ?? baseManifest;
        var waveIndex = waves.IndexOf(manifest, manifestBeforeRollout);
        var isRetested = runningSpecDigest is null && waveIndex < RetestedWaveCount;
        var assumedSpecDigest = isRetested ? RolloutEntry.UnknownSpec : runningSpecDigest;
        var settledManifest = entry?.SettledRevision is null ? baseManifest : FindSettledManifest(manifest.Key);
        var member = CreateMember(manifest.Key, waveIndex, desired, assumedSpecDigest, baseManifest);

        // A typo in the name of a canary creates a new cluster. Later waves then wait for that cluster instead of the original.
        var isRenamed = entry is null && baseManifest is not null && baseManifest.Key != manifest.Key;
        var isNewAfterRename = isRenamed && !target.IsLive(manifest);
        return member with
        {
            IsSuspended = manifest.IsSuspended,
            StartsImmediately = isRetested || isNewAfterRename,
            SettledManifest = entry is null ? null : ComputeDigest(settledManifest, baseManifest),
            HasMoved = manifestBeforeRollout is not null && waves.IndexOf(manifestBeforeRollout) != waves.IndexOf(manifest),
            IsUnreadable = desired.Spec != ManifestDigest.FromManifest(manifest).Spec,
        };
    }

    /// <summary>
    /// The labels of an invalid manifest are unknown, so the cluster remains in its previous wave. The cluster keeps its last accepted
    /// manifest, so only its report shows whether it is suspended.
    /// </summary>
    private RolloutMember CreateInvalidMember(ClusterKey cluster)
    {
        var baseManifest = ReadRevision(rollout.Base).GetValueOrDefault(cluster)?.Manifest;
        var runningManifest = FindRunningManifest(cluster)?.Manifest;
        var waveIndex = runningManifest is null
            ? waves.IndexOf(cluster)
            : waves.IndexOf(runningManifest, FindSettledManifest(cluster) ?? baseManifest);
        return CreateMember(cluster, waveIndex, desired: null, rollout.Entries.GetValueOrDefault(cluster)?.Spec, baseManifest) with
        {
            IsSuspended = findReport(cluster)?.Phase == ClusterPhase.Suspended,
            IsUnreadable = true,
            HasUnreadableEdits = IsInvalidManifestEdited(cluster, runningManifest),
            Commits = [PlanText.ShortenCommit(target.Revision)],
        };
    }

    private bool IsInvalidManifestEdited(ClusterKey cluster, ClusterManifest? runningManifest)
    {
        if (rollout.SeenRevision == target.Revision)
        {
            return false;
        }

        var wasValid = ReadRevision(PreviousRevision).ContainsKey(cluster);
        return wasValid || ChangesInvalidFiles(cluster, runningManifest);
    }

    private RolloutMember CreateMember(
        ClusterKey cluster,
        int waveIndex,
        ManifestDigest? desired,
        string? runningSpecDigest,
        ClusterManifest? baseManifest
    )
    {
        var entry = rollout.Entries.GetValueOrDefault(cluster);
        var report = findReport(cluster);
        var lastReport = report ?? FindLastReport?.Invoke(cluster);
        var (outcome, since) = ClusterOutcomes.FromReport(report);

        // A failure lasts from its stored time, so that retries cannot extend the wait for a tolerated failure.
        var reportedTime = since ?? now;
        var outcomeTime = entry is { HasFailed: true } && outcome != ClusterOutcome.Healthy ? entry.ChangedAt : reportedTime;
        var soakStart = entry?.ChangedAt > outcomeTime ? entry.ChangedAt : outcomeTime;
        return new(cluster, waveIndex, desired, runningSpecDigest)
        {
            Entry = entry,
            FormerSpecs = rollout.PreviousSpecs.GetValueOrDefault(cluster, []),
            RunningManifest = new(() => ComputeDigest(FindRunningManifest(cluster)?.Manifest, baseManifest), LazyThreadSafetyMode.None),
            Outcome = outcome,
            IsBlocked = ClusterOutcomes.IsBlocked(lastReport),
            RequestsApproval = ClusterOutcomes.IsBlocked(report) && report!.Blocker!.NeedsApproval(),
            SkippedResourceDigests = SkippedResources.ListDigests(lastReport, desired),
            ProblemDigests = HealthBaseline.ListDigests(lastReport, desired, target.Manifests.Count),
            SoakEnd = soakStart + waves.All[waveIndex].Soak,
            Now = now,
        };
    }

    private RolloutMember AddNewestRevisionEdits(RolloutMember member, SourcedManifest sourcedManifest, ClusterManifest? baseManifest)
    {
        var previousManifest = ReadRevision(PreviousRevision).GetValueOrDefault(member.Key);
        var previousDigest = ComputeDigest(previousManifest?.Manifest, baseManifest);
        var wasReadable =
            previousManifest is not null && ManifestDigest.FromManifest(previousManifest.Manifest).Spec == previousDigest?.Spec;

        // The previous digest is null if the manifest was invalid, missing or named differently in the previous revision.
        var baselineDigest = previousDigest is null && member.IsBehind ? FindRunningOrBaseDigest(member, baseManifest) : previousDigest;

        var edits = baselineDigest is null && !member.IsBehind ? [] : member.Desired!.ListEditsSince(baselineDigest);
        var isFromEarlierRelease = rollout.SeenRevision is null;
        if (
            isFromEarlierRelease
            && baselineDigest is not null
            && member.RunningManifest.Value is { } runningManifest
            && runningManifest.Spec != baselineDigest.Spec
        )
        {
            // An earlier release started this rollout. The cluster is part of it even if the newest revision reverts the cluster.
            edits = [.. edits.UnionBy(runningManifest.ListEditsSince(baselineDigest), edit => edit.Field)];
            if (!member.FormerSpecs.Contains(baselineDigest.Spec))
            {
                member = member with { FormerSpecs = member.FormerSpecs.Insert(0, baselineDigest.Spec) };
            }
        }

        if (edits.IsEmpty && !member.IsUnreadable)
        {
            return member;
        }

        bool HasEditedInvalidFiles() => ChangesInvalidFiles(member.Key, sourcedManifest.Manifest.WithLastKnownGood(baseManifest!));
        var hasUnreadableEdits = member.IsUnreadable && (wasReadable || HasEditedInvalidFiles());

        string? FindReplacedList(FieldEdit edit) => baselineDigest?.FindDifferentList(edit.Field, member.RunningManifest.Value);
        return member with
        {
            Edits = [.. edits.Select(edit => edit with { Replaces = FindReplacedList(edit) })],
            HasUnreadableEdits = hasUnreadableEdits,
            IsReturning = previousManifest is null,
            PreviousManifest = previousManifest is null ? null : baselineDigest,
            Commits = ListCommits(sourcedManifest, previousManifest),
        };
    }

    private static ManifestDigest? FindRunningOrBaseDigest(RolloutMember member, ClusterManifest? baseManifest)
    {
        if (member.RunningManifest.Value is { } runningManifest)
        {
            return runningManifest;
        }

        return baseManifest is null ? null : ManifestDigest.FromManifest(baseManifest);
    }

    /// <summary>
    /// Ensures that every difference between the running spec and Git belongs to a change. A difference is unrecorded if the manifest was
    /// invalid when it was committed, and has become valid without a commit.
    /// </summary>
    private RolloutMember AddUnrecordedEdits(RolloutMember member, SourcedManifest sourcedManifest)
    {
        if (!member.IsBehind || member.RunningManifest.Value is null)
        {
            return member;
        }

        var recordedEdits = rollout
            .Changes.SelectMany(change => change.Parts.GetValueOrDefault(member.Key)?.Edits ?? [])
            .Concat(member.Edits);
        var recordedValues = recordedEdits.Select(edit => (edit.Field, edit.Value)).ToHashSet();
        var unappliedEdits = member.Desired!.ListEditsSince(member.RunningManifest.Value);
        var unrecordedEdits = unappliedEdits.RemoveAll(edit => recordedValues.Contains((edit.Field, edit.Value)));
        if (unrecordedEdits.IsEmpty || recordedValues.Any(edit => edit.Field == FieldEdit.EntireSpec))
        {
            return member;
        }

        var commits = member.Commits.Union(ListCommits(sourcedManifest, FindRunningManifest(member.Key)));
        return member with { Edits = member.Edits.AddRange(unrecordedEdits), Commits = [.. commits] };
    }

    /// <summary>Returns the manifest that a cluster last ran outside a rollout, or null if it is in the base revision or unknown.</summary>
    private ClusterManifest? FindSettledManifest(ClusterKey cluster) =>
        ReadRevision(rollout.Entries.GetValueOrDefault(cluster)?.SettledRevision).GetValueOrDefault(cluster)?.Manifest;

    private bool ChangesInvalidFiles(ClusterKey cluster, ClusterManifest? lastValidManifest) =>
        PreviousRevision is null || target.ChangesInvalidFiles(cluster, lastValidManifest, PreviousRevision);

    /// <summary>Returns the commits that changed a manifest or its selected resources. The newest commit may be unrelated.</summary>
    private ImmutableArray<string> ListCommits(SourcedManifest currentManifest, SourcedManifest? previousManifest)
    {
        var newCommits = ListSourceCommits(currentManifest).Except(ListSourceCommits(previousManifest));
        return [.. newCommits.DefaultIfEmpty(target.Revision).Take(MaxCommits).Select(PlanText.ShortenCommit)];
    }

    private static IEnumerable<string> ListSourceCommits(SourcedManifest? manifest) =>
        manifest is null
            ? []
            : manifest.ManifestRevision.ResourceCommits.Values.Order(StringComparer.Ordinal).Prepend(manifest.ManifestRevision.Commit);

    /// <summary>Returns the cluster's manifest in the base revision. For a renamed cluster, this manifest has the old name.</summary>
    private ClusterManifest? FindBaseManifest(ClusterManifest manifest)
    {
        if (ReadRevision(rollout.Base).TryGetValue(manifest.Key, out var baseManifest))
        {
            return baseManifest.Manifest;
        }

        return RemovedManifests.Find(removedManifest =>
            removedManifest.Key.Domain == manifest.Key.Domain && removedManifest.Location.Path == manifest.Location.Path
        );
    }

    private string? FindBaseSpecDigest(ClusterManifest manifest, ClusterManifest? baseManifest)
    {
        if (baseManifest is not null)
        {
            return ManifestDigest.FromManifest(baseManifest).Spec;
        }

        return target.IsLive(manifest) ? RolloutEntry.UnknownSpec : null;
    }

    /// <summary>A selected resource that is invalid in a revision keeps its content from the base revision.</summary>
    private static ManifestDigest? ComputeDigest(ClusterManifest? manifest, ClusterManifest? baseManifest)
    {
        if (manifest is null)
        {
            return null;
        }

        return ManifestDigest.FromManifest(baseManifest?.Key == manifest.Key ? manifest.WithLastKnownGood(baseManifest) : manifest);
    }

    private IReadOnlyDictionary<ClusterKey, SourcedManifest> ReadRevision(string? revision)
    {
        if (revision is null)
        {
            return ImmutableDictionary<ClusterKey, SourcedManifest>.Empty;
        }

        if (!_manifestsByRevision.TryGetValue(revision, out var manifests))
        {
            manifests = target.ReadRevision(revision);
            _manifestsByRevision[revision] = manifests;
        }

        return manifests;
    }
}
