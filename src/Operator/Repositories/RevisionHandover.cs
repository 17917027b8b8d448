using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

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
    RepositoryRecords records
)
{
    private readonly MissingManifestCheck _missingCheck = new(scope, mirror, clusters);
    private readonly BulkChangeCheck _bulkCheck = new(limit, clusters);
    private readonly AdmittedDocuments _baseline = new(scope.Name, records);

    /// <summary>
    /// The clusters that the last revision defines but that this repository was not allowed to own, each with the reason.
    /// </summary>
    private IReadOnlyDictionary<ClusterKey, string> _conflicts = ImmutableDictionary<ClusterKey, string>.Empty;

    /// <summary>The progress of the commit that is being rolled out in waves, or null if no rollout is in progress.</summary>
    public RolloutReport? Rollout => rollout.Report;

    /// <summary>
    /// True if an ownership conflict with another repository has changed or been resolved. If so, the last revision must be applied again.
    /// </summary>
    public bool HaveConflictsChanged =>
        _conflicts.Count > 0 && clusters.Owners is var owners && _conflicts.Any(entry => FindConflict(owners, entry.Key) != entry.Value);

    /// <param name="files">The files of the revision.</param>
    /// <param name="manifests">The manifests and findings from those files.</param>
    /// <param name="documents">The manifest reader of the same repository.</param>
    /// <param name="previousMode">
    /// The render mode in which the clusters were last read, or null if the <c>render</c> setting has not changed.
    /// </param>
    /// <returns>The findings from validating and applying the revision.</returns>
    /// <exception cref="IOException">The rollout state cannot be persisted. No cluster starts the change.</exception>
    public async Task<ImmutableArray<Finding>> ApplyAsync(
        string revision,
        RevisionFiles.Read files,
        RevisionDocuments manifests,
        RepositoryDocuments documents,
        RenderMode? previousMode,
        CancellationToken cancellationToken
    )
    {
        var owners = clusters.Owners;
        var conflicts = manifests
            .Documents.Select(document => (document.Cluster, Reason: FindConflict(owners, document.Cluster)))
            .Where(entry => entry.Reason is not null)
            .ToDictionary(entry => entry.Cluster, entry => entry.Reason!);
        var (desired, findings) = manifests.WithoutConflicts(conflicts);
        var managedPaths = clusters.ListByRepository(scope.Name);
        findings = findings.AddRange(_missingCheck.FindLost(revision, files, manifests, managedPaths, documents, findings));

        // An unreadable file may contain the manifest of any cluster, so the operator keeps managing all clusters while such a file exists.
        // A symlink or submodule has this effect only on clusters that were defined at or below its path. Errors have already been reported
        // for those clusters.
        var allFilesReadable = !findings.Any(finding => finding.Severity == FindingSeverity.Error && finding.Subject is null);
        var definedKeys = desired.Select(document => document.Cluster).ToHashSet();
        var runningKeys = clusters.ListRunning(scope.Name).Select(entry => entry.Key).ToHashSet();
        bool WasAccepted(ClusterKey cluster) => runningKeys.Contains(cluster) || managedPaths.GetValueOrDefault(cluster) is not null;
        var blockers = KeptClusters.FromFindings(findings, WasAccepted);
        foreach (
            var cluster in blockers
                .Keys.Where(cluster => definedKeys.Contains(cluster) || FindConflict(owners, cluster) is not null)
                .ToList()
        )
        {
            blockers.Remove(cluster);
        }

        // Only existing clusters take part in a rollout, so exclude invalid manifests of new clusters, monitors and rules.
        ImmutableArray<ClusterKey> invalidKeys = [.. blockers.Keys.Where(WasAccepted)];
        if (allFilesReadable)
        {
            findings = findings.AddRange(
                UnusedPatterns.Find(
                    rollout.Waves,
                    windows,
                    [.. manifests.Documents.Select(document => document.Document)],
                    [.. blockers.Keys]
                )
            );
        }

        var baseline = await _baseline.ReadAsync(
            commit =>
                commit == revision && previousMode is null
                    ? manifests.Documents.ToDictionary(document => document.Cluster)
                    : documents.ReadManifests(commit, previousMode),
            cancellationToken
        );
        var removedClusters = allFilesReadable
            ? BulkChangeCheck.FindRemovedClusters(baseline, managedPaths, [.. definedKeys, .. blockers.Keys, .. conflicts.Keys])
            : [];
        var bulkErrors = _bulkCheck.FindErrors(
            desired,
            baseline,
            removedClusters,
            manifests,
            usesWaves: previousMode is null && !rollout.Waves.IsEmpty
        );
        findings = findings.AddRange(bulkErrors).AddRange(_missingCheck.FindRenamed(desired, [.. definedKeys, .. blockers.Keys]));

        // With waves, a cluster may run a manifest that is older than the admitted one.
        var uneditedKeys = bulkErrors.IsEmpty || !rollout.Waves.IsEmpty ? [] : _bulkCheck.FindUnedited(desired, baseline);
        foreach (var (cluster, blocker) in KeptClusters.FromFindings(bulkErrors, WasAccepted))
        {
            blockers[cluster] = blocker with { SupersedesManifest = !uneditedKeys.Contains(cluster) };
        }

        var validManifests = desired.RemoveAll(document => blockers.ContainsKey(document.Cluster));
        if (bulkErrors.IsEmpty)
        {
            await _baseline.SetBaselineAsync(
                revision,
                validManifests.Select(document => document.Document),
                removedClusters.Keys,
                cancellationToken
            );
        }
        else
        {
            _baseline.DropPendingWrite();
        }

        // No request may fail after the decision. The rollout would otherwise treat a cluster's old report as the result of the change.
        var holds = await rollout.DecideAsync(
            new(
                revision,
                validManifests,
                invalidKeys,
                allFilesReadable && blockers.Count == 0,
                commit => documents.ReadManifests(commit),
                clusters.IsChange,
                new InvalidFiles(mirror, revision, findings).HaveChanged
            ),
            cancellationToken
        );
        foreach (var manifest in validManifests)
        {
            var effective = holds.TryGetValue(manifest.Cluster, out var hold)
                ? FindEffectiveManifest(manifest, hold)
                : rollout.RestoreReview(manifest);
            if (effective is null)
            {
                blockers[manifest.Cluster] = hold!.Reason;
            }
            else if (!TryAssignManifest(effective, owners))
            {
                definedKeys.Remove(manifest.Cluster);
                conflicts[manifest.Cluster] = $"{manifest.Cluster} is now managed by another repository";
                findings = findings.Add(RepositoryValidationRules.CreateOwnershipConflict(manifest.Document, conflicts[manifest.Cluster]));
            }
        }

        ImmutableArray<string> approvals = [.. manifests.Documents.SelectMany(document => document.Document.Approvals)];
        foreach (var (cluster, blocker) in blockers)
        {
            // KeepAccepted makes this repository the cluster's owner. An invalid manifest must not let the repository claim a cluster whose
            // namespace or kind is not allowed.
            var source = documents.CreateSource(cluster, revision, approvals) with
            {
                HoldReason = blocker,
            };
            if (documents.MayDefine(cluster) || runningKeys.Contains(cluster) || managedPaths.ContainsKey(cluster))
            {
                clusters.KeepAccepted(cluster, scope.Name, source);
            }
        }

        if (allFilesReadable)
        {
            await clusters.ReleaseOthersAsync(scope.Name, definedKeys.Concat(blockers.Keys).ToHashSet());
        }

        _conflicts = conflicts;
        return findings.RemoveAll(finding => finding.Subject is { } subject && clusters.BelongsToAnotherShard(subject));
    }

    /// <summary>
    /// Retries writing the last applied revision to the repository records ConfigMap. The first write may have been skipped, for example
    /// because a user had stopped the operator.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public Task RetryBaselineWriteAsync(CancellationToken cancellationToken) => _baseline.RetryWriteAsync(cancellationToken);

    /// <summary>
    /// Returns the reason why this repository cannot own a cluster now, or null if there is no conflict. If two repositories define the
    /// same new cluster, the repository that is listed first in the configuration wins. At startup, a repository therefore claims new
    /// clusters only after all repositories listed before it have been polled.
    /// </summary>
    private string? FindConflict(ClusterOwners owners, ClusterKey cluster) =>
        owners.IsNew(cluster)
        && snapshots.All.TakeWhile(other => other.Name != scope.Name).FirstOrDefault(other => !other.IsPolled) is { } first
            ? $"cannot create {cluster} until repository '{first.Name}' has synced, because that repository might define the same cluster"
            : owners.FindOwnershipConflict(cluster, scope.Name);

    /// <summary>
    /// Returns the older manifest that a cluster keeps using until its rollout wave starts. Returns null if no known revision contains that
    /// manifest. Approval and tombstone annotations wait too, because their effect depends on the spec in the same commit.
    /// </summary>
    private static SourcedDocument? FindEffectiveManifest(SourcedDocument manifest, HeldCluster hold)
    {
        if (hold.Document is not var (document, source))
        {
            return null;
        }

        return new(
            document,
            manifest.Source with
            {
                Commit = source.Commit,
                ResourceCommits = source.ResourceCommits,
                Reviewed = source.Reviewed,
                HoldReason = hold.Reason,
            }
        );
    }

    private bool TryAssignManifest(SourcedDocument manifest, ClusterOwners owners)
    {
        var (document, source) = manifest;
        var origin = owners.HasOutdatedOrigin(document, scope.Name, source.Repository)
            ? new ClusterOrigin(source.Repository, document.Entry.Path)
            : null;
        return clusters.TrySetDesired(scope.Name, document, source, origin);
    }
}
