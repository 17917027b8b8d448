using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Repositories.Evaluation;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Applies a revision to the clusters of one repository. A cluster receives its new manifest if the repository owns the cluster, the
/// manifest is valid, and the cluster's rollout wave has started. Every other cluster keeps its last accepted manifest, and the operator
/// reports the reason.
/// </summary>
internal sealed class RevisionHandover(
    RepositoryScope scope,
    GitMirror mirror,
    ClusterSupervisor clusters,
    RepositorySnapshots snapshots,
    BulkChangeLimit limit,
    RepositoryRollout rollout,
    MaintenanceWindows windows,
    RepositoryRecords records,
    CombinedMergeCheck combinedMerges
)
{
    private readonly MissingManifestCheck _missingCheck = new(scope, mirror, clusters);
    private readonly BulkChangeBaseline _baseline = new(scope.Name, records);

    private Dictionary<ClusterKey, OwnershipConflict> _conflicts = [];

    private HashSet<ClusterKey> _takeoverRequests = [];

    /// <summary>The progress of the commit that is being rolled out in waves, or null if no rollout is in progress.</summary>
    public RolloutReport? Rollout => rollout.Report;

    /// <summary>
    /// True if an ownership conflict with another repository has changed or been resolved. If so, the last revision must be applied again.
    /// </summary>
    public bool HaveConflictsChanged
    {
        get
        {
            if (_conflicts.Count == 0)
            {
                return false;
            }

            var owners = clusters.Owners;
            return _conflicts.Any(conflict => FindConflict(owners, conflict.Key) != conflict.Value);
        }
    }

    /// <param name="renderSwitch">Null if the clusters already use the configured render mode.</param>
    /// <exception cref="IOException">The rollout state cannot be persisted. No cluster starts the change.</exception>
    public async Task<ImmutableArray<Finding>> ApplyRevisionAsync(
        string revision,
        RevisionFiles.Read files,
        RevisionManifests manifests,
        RepositoryManifests manifestReader,
        RenderSwitch? renderSwitch,
        CancellationToken cancellationToken
    )
    {
        IReadOnlyDictionary<ClusterKey, SourcedManifest> ReadBaselineManifests(string commit) =>
            renderSwitch switch
            {
                null when commit == revision => manifests.Manifests.ToDictionary(manifest => manifest.Cluster),
                { PreviousMode: null } => ImmutableDictionary<ClusterKey, SourcedManifest>.Empty,
                _ => manifestReader.ReadManifests(commit, renderSwitch?.PreviousMode),
            };

        var baseline = await _baseline.RetryWriteAndReadAsync(ReadBaselineManifests, cancellationToken);
        _takeoverRequests =
        [
            .. manifests.Manifests.Where(item => ClusterOwners.RequestsTakeover(item.Manifest)).Select(item => item.Cluster),
        ];
        var owners = clusters.Owners;
        var conflicts = FindConflicts(owners, manifests);
        var input = CreateInput(revision, files, manifests, manifestReader, isRenderSwitch: renderSwitch is not null) with
        {
            Conflicts = conflicts.ToDictionary(conflict => conflict.Key, conflict => conflict.Value.Describe(conflict.Key, scope.Name)),
            PreviousManifests = baseline,

            // Waves detect only differences between commits, so they do not cover a change of the render mode.
            UsesWaves = renderSwitch is null && !rollout.Waves.IsEmpty,
        };
        var outcome = RevisionEvaluation.Evaluate(input);
        var assignments = CreateAssignments(input, outcome, owners, conflicts);

        var validManifests = await HoldCombinedMergesAsync(
            assignments,
            outcome.SelectAcceptedManifests(manifests.Manifests),
            cancellationToken
        );

        // Only existing clusters take part in a rollout, so exclude invalid manifests of new clusters, monitors and rules.
        ImmutableArray<ClusterKey> invalidKeys = [.. assignments.Blockers.Keys.Where(assignments.WasAccepted)];
        ReportUnusedPatterns(assignments, manifests);
        HoldBulkChange(assignments, input, outcome);
        await UpdateBaselineAsync(revision, validManifests, outcome, cancellationToken);

        // No request may fail after the decision. The rollout would otherwise treat a cluster's old report as the result of the change.
        var target = new RolloutTarget(
            revision,
            validManifests,
            invalidKeys,
            IsComplete: assignments.AllFilesReadable && assignments.Blockers.Count == 0,
            ReadRevision: commit => manifestReader.ReadManifests(commit),
            IsLive: clusters.WouldChangeCluster,
            ChangesInvalidFiles: new InvalidFiles(mirror, revision, assignments.Findings).HaveChanged
        );
        var holds = await rollout.AdvanceAsync(target, cancellationToken);
        await clusters.ReleaseAppliedClustersAsync(validManifests.Select(manifest => manifest.Cluster));
        AssignManifests(assignments, validManifests, holds);
        KeepBlockedClusters(assignments, revision, manifests, manifestReader);
        if (assignments.AllFilesReadable)
        {
            await clusters.ReleaseUndefinedClustersAsync(scope.Name, assignments.DefinedKeys.Concat(assignments.Blockers.Keys).ToHashSet());
        }

        _conflicts = assignments.Conflicts;
        return assignments.Findings.RemoveAll(finding => finding.Subject is { } subject && clusters.BelongsToAnotherShard(subject));
    }

    private Dictionary<ClusterKey, OwnershipConflict> FindConflicts(ClusterOwners owners, RevisionManifests manifests)
    {
        Dictionary<ClusterKey, OwnershipConflict> conflictsByCluster = [];
        foreach (var manifest in manifests.Manifests)
        {
            if (FindConflict(owners, manifest.Cluster) is { } conflict)
            {
                conflictsByCluster.Add(manifest.Cluster, conflict);
            }
        }

        return conflictsByCluster;
    }

    private RevisionInput CreateInput(
        string revision,
        RevisionFiles.Read files,
        RevisionManifests manifests,
        RepositoryManifests manifestReader,
        bool isRenderSwitch
    )
    {
        var managedPaths = clusters.ListManifestPaths(scope.Name);

        // The status branch shows whether a cluster already received its manifest before the restart. Such a manifest is not a new
        // change. If a safety rule refused the manifest, the cluster's last accepted manifest may still be an older one.
        // After a switch of the render mode, the same commit can produce another manifest.
        var assignedKeys = manifests
            .Manifests.Where(manifest =>
                !isRenderSwitch && manifest.ManifestRevision.RecordedStatus?.Revision == manifest.ManifestRevision.Commit
            )
            .Select(manifest => manifest.Cluster)
            .ToHashSet();
        return manifests.CreateInput(clusters.ListRunningClusters(scope.Name)) with
        {
            Findings = manifests.Findings.AddRange(
                _missingCheck.FindMissingManifestErrors(revision, files, manifests, managedPaths, manifestReader)
            ),
            ManagedPaths = managedPaths,
            ChangesExistingCluster = manifest => !assignedKeys.Contains(manifest.Key) && clusters.WouldChangeCluster(manifest),
            MayHaveExisted = cluster => clusters.MayHaveExisted(cluster) || manifestReader.MayHaveRecordedUid(cluster),
            Limit = limit,
        };
    }

    private Assignments CreateAssignments(
        RevisionInput input,
        RevisionOutcome outcome,
        ClusterOwners owners,
        Dictionary<ClusterKey, OwnershipConflict> conflicts
    )
    {
        var definedKeys = input.Manifests.Select(manifest => manifest.Key).Except(conflicts.Keys).ToHashSet();
        var allFilesReadable = RevisionEvaluation.AreAllFilesReadable(input);
        var assignments = new Assignments(owners, conflicts, input.ManagedPaths, definedKeys, [.. input.EntryPaths.Keys], allFilesReadable)
        {
            Findings = [.. input.Findings, .. outcome.ConflictErrors, .. outcome.BulkErrors, .. outcome.RenameWarnings],
        };
        assignments.Blockers = KeptClusters.CreateBlockersFromErrors(input.Findings, assignments.WasAccepted);
        var definedOrForeignKeys = assignments.Blockers.Keys.Where(key =>
            definedKeys.Contains(key) || FindConflict(owners, key) is not null
        );
        foreach (var cluster in definedOrForeignKeys.ToList())
        {
            assignments.Blockers.Remove(cluster);
        }

        return assignments;
    }

    private void ReportUnusedPatterns(Assignments assignments, RevisionManifests manifests)
    {
        if (!assignments.AllFilesReadable)
        {
            return;
        }

        var validManifests = manifests.Manifests.Select(manifest => manifest.Manifest).ToImmutableArray();
        var warnings = UnusedPatterns.FindWarnings(rollout.Waves, windows, validManifests, invalidKeys: [.. assignments.Blockers.Keys]);
        assignments.Findings = assignments.Findings.AddRange(warnings);
    }

    /// <returns>The manifests that are not held.</returns>
    private async Task<ImmutableArray<SourcedManifest>> HoldCombinedMergesAsync(
        Assignments assignments,
        ImmutableArray<SourcedManifest> manifests,
        CancellationToken cancellationToken
    )
    {
        var holds = await combinedMerges.DecideHoldsAsync(
            manifests.Select(item => item.Manifest),
            knownClusters: assignments.DefinedKeys.Concat(assignments.Blockers.Keys).Concat(assignments.ManagedPaths.Keys),
            clusters.FindLastManifest,
            cancellationToken
        );
        foreach (var (cluster, blocker) in holds)
        {
            assignments.Blockers[cluster] = blocker;
        }

        return manifests.RemoveAll(manifest => holds.ContainsKey(manifest.Cluster));
    }

    private void HoldBulkChange(Assignments assignments, RevisionInput input, RevisionOutcome outcome)
    {
        if (outcome.BulkErrors.IsEmpty)
        {
            return;
        }

        // With waves, a cluster may run a manifest that is older than the baseline.
        var uneditedManifests = rollout.Waves.IsEmpty ? input.Manifests.Where(manifest => IsManifestUnedited(manifest, input)) : [];
        var uneditedKeys = uneditedManifests.Select(manifest => manifest.Key).ToHashSet();
        foreach (var (cluster, blocker) in KeptClusters.CreateBlockersFromErrors(outcome.BulkErrors, assignments.WasAccepted))
        {
            assignments.Blockers[cluster] = blocker with { SupersedesManifest = !uneditedKeys.Contains(cluster) };
        }
    }

    /// <summary>A revision that changes only selected resources withdraws no change.</summary>
    private bool IsManifestUnedited(ClusterManifest manifest, RevisionInput input)
    {
        var previousManifest = clusters.FindLastManifest(manifest.Key) ?? input.PreviousManifests.GetValueOrDefault(manifest.Key);
        return previousManifest is not null
            && ManifestDigest.FromManifest(manifest).EqualsExceptForResources(ManifestDigest.FromManifest(previousManifest));
    }

    private async Task UpdateBaselineAsync(
        string revision,
        ImmutableArray<SourcedManifest> validManifests,
        RevisionOutcome outcome,
        CancellationToken cancellationToken
    )
    {
        if (outcome.BulkRefusal is not null)
        {
            _baseline.DropPendingWrite();
            return;
        }

        var manifests = validManifests.Select(manifest => manifest.Manifest);
        await _baseline.SetBaselineAsync(revision, manifests, outcome.RemovedKeys, cancellationToken);
    }

    private void AssignManifests(
        Assignments assignments,
        ImmutableArray<SourcedManifest> validManifests,
        IReadOnlyDictionary<ClusterKey, HeldCluster> holds
    )
    {
        foreach (var manifest in validManifests)
        {
            var hold = holds.GetValueOrDefault(manifest.Cluster);
            if (hold is null)
            {
                AssignOrRecordClaim(rollout.RestoreReview(manifest));
            }
            else if (FindEffectiveManifest(manifest, hold) is { } heldManifest)
            {
                AssignOrRecordClaim(heldManifest);
            }
            else
            {
                assignments.Blockers[manifest.Cluster] = hold.Reason;
            }

            void AssignOrRecordClaim(SourcedManifest effectiveManifest)
            {
                if (!TryAssignManifest(effectiveManifest, assignments.Owners))
                {
                    RecordConcurrentClaim(assignments, manifest);
                }
            }
        }
    }

    private void RecordConcurrentClaim(Assignments assignments, SourcedManifest manifest)
    {
        var conflict = new OwnershipConflict(ConflictCause.ClaimedConcurrently, OtherRepository: "");
        var reason = conflict.Describe(manifest.Cluster, scope.Name);
        assignments.DefinedKeys.Remove(manifest.Cluster);
        assignments.Conflicts[manifest.Cluster] = conflict;
        assignments.Findings = assignments.Findings.Add(RepositoryValidationRules.CreateOwnershipConflict(manifest.Manifest, reason));
    }

    private void KeepBlockedClusters(
        Assignments assignments,
        string revision,
        RevisionManifests manifests,
        RepositoryManifests manifestReader
    )
    {
        ImmutableArray<string> approvals = [.. manifests.Manifests.SelectMany(manifest => manifest.Manifest.Approvals)];
        foreach (var (cluster, blocker) in assignments.Blockers)
        {
            // Keeping a cluster makes this repository its owner. An invalid manifest must not let the repository claim a cluster whose
            // namespace or kind is not allowed.
            var manifestRevision = manifestReader.CreateManifestRevision(cluster, revision, approvals) with { HoldReason = blocker };
            var mayOwnCluster =
                manifestReader.MayDefine(cluster)
                || assignments.RunningKeys.Contains(cluster)
                || assignments.ManagedPaths.ContainsKey(cluster);
            if (mayOwnCluster)
            {
                clusters.KeepAcceptedManifest(cluster, scope.Name, manifestRevision);
            }
        }
    }

    /// <exception cref="IOException">The API server does not respond.</exception>
    public Task RetryBaselineWriteAsync(CancellationToken cancellationToken) => _baseline.RetryWriteAsync(cancellationToken);

    /// <summary>
    /// Returns the reason why this repository cannot own a cluster now, or null if there is no conflict. If two repositories define the
    /// same new cluster, the repository that is listed first in the configuration wins. At startup, a repository therefore claims new
    /// clusters only after all repositories listed before it have been polled.
    /// </summary>
    private OwnershipConflict? FindConflict(ClusterOwners owners, ClusterKey cluster) =>
        owners.IsNew(cluster) && FindEarlierUnpolledRepository() is { } unpolledRepository
            ? new OwnershipConflict(ConflictCause.NotSynced, unpolledRepository.Name)
            : owners.FindOwnershipConflict(cluster, scope.Name, _takeoverRequests.Contains(cluster));

    private RepositorySnapshot? FindEarlierUnpolledRepository() =>
        snapshots.All.TakeWhile(repository => repository.Name != scope.Name).FirstOrDefault(repository => !repository.IsPolled);

    /// <summary>
    /// Returns the older manifest that a cluster keeps using until its rollout wave starts. Returns null if no known revision contains that
    /// manifest. Approval and tombstone annotations wait too, because their effect depends on the spec in the same commit.
    /// </summary>
    private static SourcedManifest? FindEffectiveManifest(SourcedManifest manifest, HeldCluster hold)
    {
        if (hold.Manifest is null)
        {
            return null;
        }

        var (heldManifest, manifestRevision) = hold.Manifest;
        return new(
            heldManifest,
            manifest.ManifestRevision with
            {
                Commit = manifestRevision.Commit,
                ResourceCommits = manifestRevision.ResourceCommits,
                ReviewedPlan = manifestRevision.ReviewedPlan,
                HoldReason = hold.Reason,
            }
        );
    }

    private bool TryAssignManifest(SourcedManifest manifest, ClusterOwners owners)
    {
        var (clusterManifest, manifestRevision) = manifest;
        var updatedOrigin = owners.HasOutdatedOrigin(clusterManifest, scope.Name, manifestRevision.Repository)
            ? new ClusterOrigin(manifestRevision.Repository, clusterManifest.Entry.Path)
            : null;
        return clusters.AssignManifestUnlessOwnedElsewhere(scope.Name, clusterManifest, manifestRevision, updatedOrigin);
    }

    /// <summary>The outcome for each cluster, which the stages of <see cref="ApplyRevisionAsync"/> refine.</summary>
    private sealed record Assignments(
        ClusterOwners Owners,
        Dictionary<ClusterKey, OwnershipConflict> Conflicts,
        IReadOnlyDictionary<ClusterKey, string?> ManagedPaths,
        HashSet<ClusterKey> DefinedKeys,
        HashSet<ClusterKey> RunningKeys,
        bool AllFilesReadable
    )
    {
        public required ImmutableArray<Finding> Findings { get; set; }

        /// <summary>The clusters that keep their last accepted manifest.</summary>
        public Dictionary<ClusterKey, Blocker> Blockers { get; set; } = [];

        public bool WasAccepted(ClusterKey cluster) => RunningKeys.Contains(cluster) || ManagedPaths.GetValueOrDefault(cluster) is not null;
    }
}
