using GitOpsOperator.Operator.ChangeControl;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Decides what a revision means for each cluster. The sync applies the outcome, and plans and reviews print it. An approval from a review
/// is therefore valid after the merge.
/// </summary>
internal static class RevisionEvaluation
{
    public static RevisionOutcome Evaluate(RevisionInput revision)
    {
        var ownManifests = revision.Manifests.RemoveAll(manifest => revision.Conflicts.ContainsKey(manifest.Key));
        var definedKeys = ListDefinedKeys(revision);
        var pathsByRemovedCluster = FindRemovedClusters(revision, definedKeys);
        var changedManifests = ownManifests.RemoveAll(manifest => !CountsTowardLimit(manifest, revision));
        var refusal = revision.Limit?.FindRefusal(changedManifests, pathsByRemovedCluster.Keys, revision.Approvals);
        var heldKeys = refusal is null ? [] : changedManifests.Select(manifest => manifest.Key);
        var bulkErrors = refusal is null ? [] : CreateBulkErrors(refusal, changedManifests, pathsByRemovedCluster);
        return new(
            AcceptedKeys: [.. ownManifests.Select(manifest => manifest.Key).Except(heldKeys)],
            RemovedKeys: [.. pathsByRemovedCluster.Keys],
            ConflictErrors: [.. CreateConflictErrors(revision)],
            Renames: [.. FindRenames(ownManifests, revision.EntryPaths, definedKeys)],
            refusal,
            bulkErrors
        );
    }

    /// <summary>An unreadable file may contain the manifest of any cluster, so no cluster counts as removed while it exists.</summary>
    public static bool AreAllFilesReadable(RevisionInput revision) =>
        !revision.Findings.Any(finding => finding is { Severity: FindingSeverity.Error, Subject: null });

    /// <summary>An invalid manifest also defines its cluster.</summary>
    private static HashSet<ClusterKey> ListDefinedKeys(RevisionInput revision)
    {
        var errors = revision.Findings.Where(finding => finding.Severity == FindingSeverity.Error);
        return [.. revision.Manifests.Select(manifest => manifest.Key), .. errors.Select(error => error.Subject).OfType<ClusterKey>()];
    }

    private static Dictionary<ClusterKey, string?> FindRemovedClusters(RevisionInput revision, HashSet<ClusterKey> definedKeys)
    {
        if (!AreAllFilesReadable(revision))
        {
            return [];
        }

        Dictionary<ClusterKey, string?> formerPathsByCluster = [];
        foreach (var (cluster, manifest) in revision.PreviousManifests)
        {
            formerPathsByCluster[cluster] = manifest.Location.Path;
        }

        foreach (var (cluster, path) in revision.ManagedPaths)
        {
            formerPathsByCluster.TryAdd(cluster, path);
        }

        return formerPathsByCluster.Where(clusterPath => !definedKeys.Contains(clusterPath.Key)).ToDictionary();
    }

    private static bool CountsTowardLimit(ClusterManifest manifest, RevisionInput revision)
    {
        // Waves already prevent a mistake from reaching all clusters. In an emergency, a user may need to suspend all clusters.
        if (revision.UsesWaves || manifest.IsSuspended)
        {
            return false;
        }

        return revision.PreviousManifests.TryGetValue(manifest.Key, out var previousManifest)
            ? manifest.DiffersFrom(previousManifest)
            : revision.ChangesExistingCluster(manifest);
    }

    private static IEnumerable<AttemptedRename> FindRenames(
        ImmutableArray<ClusterManifest> manifests,
        IReadOnlyDictionary<ClusterKey, string> entryPaths,
        HashSet<ClusterKey> definedKeys
    )
    {
        var undefinedClustersByDomainAndPath = entryPaths
            .Where(clusterPath => !definedKeys.Contains(clusterPath.Key))
            .ToLookup(clusterPath => (clusterPath.Key.Domain, clusterPath.Value), clusterPath => clusterPath.Key);
        foreach (var addedManifest in manifests.Where(manifest => !entryPaths.ContainsKey(manifest.Key)))
        {
            var formerKeys = undefinedClustersByDomainAndPath[(addedManifest.Key.Domain, addedManifest.Entry.Path)].ToList();
            if (formerKeys.Count > 0)
            {
                yield return new(addedManifest, formerKeys.Min());
            }
        }
    }

    private static IEnumerable<Finding> CreateConflictErrors(RevisionInput revision) =>
        revision
            .Manifests.Where(manifest => revision.Conflicts.ContainsKey(manifest.Key))
            .Select(manifest => RepositoryValidationRules.CreateOwnershipConflict(manifest, revision.Conflicts[manifest.Key]));

    private static ImmutableArray<Finding> CreateBulkErrors(
        BulkRefusal refusal,
        ImmutableArray<ClusterManifest> changedManifests,
        Dictionary<ClusterKey, string?> pathsByRemovedCluster
    )
    {
        var errors = changedManifests.Select(manifest => CreateBulkError(refusal, manifest.Location, manifest.Key)).ToList();
        foreach (var (cluster, path) in pathsByRemovedCluster)
        {
            errors.Add(CreateBulkError(refusal, new SourceLocation(path ?? ".", Line: 1, Column: 1), cluster));
        }

        return [.. errors];
    }

    private static Finding CreateBulkError(BulkRefusal refusal, SourceLocation location, ClusterKey cluster) =>
        new(FindingSeverity.Error, location, Field: "", $"{refusal}", BulkChangeLimit.Rule.Id, cluster);
}
