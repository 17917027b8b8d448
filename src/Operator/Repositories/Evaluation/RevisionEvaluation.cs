using GitOpsOperator.Operator.ChangeControl;

namespace GitOpsOperator.Operator.Repositories.Evaluation;

/// <summary>
/// Decides what a revision means for each cluster. The sync applies the outcome, and plans and reviews print it. An approval from a review
/// is therefore valid after the merge.
/// </summary>
internal static class RevisionEvaluation
{
    public static RevisionOutcome Evaluate(RevisionInput input)
    {
        var ownManifests = input.Manifests.RemoveAll(manifest => input.Conflicts.ContainsKey(manifest.Key));
        var definedKeys = ListDefinedKeys(input);
        var pathsByRemovedCluster = FindRemovedClusters(input, definedKeys);
        var changedManifests = ownManifests.RemoveAll(manifest => !CountsTowardLimit(manifest, input));
        var refusal = input.Limit?.FindRefusal(changedManifests, pathsByRemovedCluster.Keys, input.Approvals, input.MayHaveExisted);
        var heldKeys = refusal is null ? [] : changedManifests.Select(manifest => manifest.Key);
        var bulkErrors = refusal is null ? [] : CreateBulkErrors(refusal, changedManifests, pathsByRemovedCluster);
        return new(
            AcceptedKeys: [.. ownManifests.Select(manifest => manifest.Key).Except(heldKeys)],
            RemovedKeys: [.. pathsByRemovedCluster.Keys],
            ConflictErrors: [.. CreateConflictErrors(input)],
            Renames: [.. FindRenames(ownManifests, input.EntryPaths, definedKeys)],
            refusal,
            bulkErrors
        );
    }

    /// <summary>An unreadable file may contain the manifest of any cluster, so no cluster counts as removed while it exists.</summary>
    public static bool AreAllFilesReadable(RevisionInput input) =>
        !input.Findings.Any(finding => finding is { Severity: FindingSeverity.Error, Subject: null });

    /// <summary>An invalid manifest also defines its cluster.</summary>
    private static HashSet<ClusterKey> ListDefinedKeys(RevisionInput input)
    {
        var errors = input.Findings.Where(finding => finding.Severity == FindingSeverity.Error);
        return [.. input.Manifests.Select(manifest => manifest.Key), .. errors.Select(error => error.Subject).OfType<ClusterKey>()];
    }

    private static Dictionary<ClusterKey, string?> FindRemovedClusters(RevisionInput input, HashSet<ClusterKey> definedKeys)
    {
        if (!AreAllFilesReadable(input))
        {
            return [];
        }

        Dictionary<ClusterKey, string?> formerPathsByCluster = [];
        foreach (var (cluster, manifest) in input.PreviousManifests)
        {
            formerPathsByCluster[cluster] = manifest.Location.Path;
        }

        foreach (var (cluster, path) in input.ManagedPaths)
        {
            formerPathsByCluster.TryAdd(cluster, path);
        }

        return formerPathsByCluster.Where(clusterPath => !definedKeys.Contains(clusterPath.Key)).ToDictionary();
    }

    private static bool CountsTowardLimit(ClusterManifest manifest, RevisionInput input)
    {
        // Waves already prevent a mistake from reaching all clusters. In an emergency, a user may need to suspend all clusters.
        if (input.UsesWaves || manifest.IsSuspended)
        {
            return false;
        }

        return input.PreviousManifests.TryGetValue(manifest.Key, out var previousManifest)
            ? manifest.DiffersFrom(previousManifest)
            : input.ChangesExistingCluster(manifest);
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

    private static IEnumerable<Finding> CreateConflictErrors(RevisionInput input) =>
        input
            .Manifests.Where(manifest => input.Conflicts.ContainsKey(manifest.Key))
            .Select(manifest => RepositoryValidationRules.CreateOwnershipConflict(manifest, input.Conflicts[manifest.Key]));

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
