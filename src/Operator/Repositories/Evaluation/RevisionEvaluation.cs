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
        var removedPaths = FindRemovedClusters(revision, definedKeys);
        var changedManifests = ownManifests.RemoveAll(manifest => !CountsTowardLimit(manifest, revision));
        var refusal = revision.Limit?.Check(changedManifests, removedPaths.Keys, revision.Approvals);
        var heldKeys = refusal is null ? [] : changedManifests.Select(manifest => manifest.Key);
        return new(
            [.. ownManifests.Select(manifest => manifest.Key).Except(heldKeys)],
            [.. removedPaths.Keys],
            [.. CreateConflictErrors(revision)],
            [.. FindRenames(ownManifests, revision.EntryPaths, definedKeys)],
            refusal,
            refusal is null ? [] : CreateBulkErrors(refusal, changedManifests, removedPaths)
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

        return revision
            .PreviousManifests.Select(entry => KeyValuePair.Create(entry.Key, (string?)entry.Value.Location.Path))
            .UnionBy(revision.ManagedPaths, entry => entry.Key)
            .Where(entry => !definedKeys.Contains(entry.Key))
            .ToDictionary();
    }

    private static bool CountsTowardLimit(ClusterManifest manifest, RevisionInput revision)
    {
        // Waves already prevent a mistake from reaching all clusters. In an emergency, a user may need to suspend all clusters.
        if (revision.UsesWaves || manifest.IsSuspended)
        {
            return false;
        }

        return revision.PreviousManifests.TryGetValue(manifest.Key, out var previous)
            ? manifest.DiffersFrom(previous)
            : revision.ChangesExistingCluster(manifest);
    }

    private static IEnumerable<AttemptedRename> FindRenames(
        ImmutableArray<ClusterManifest> manifests,
        IReadOnlyDictionary<ClusterKey, string> entryPaths,
        HashSet<ClusterKey> definedKeys
    )
    {
        var undefinedClusters = entryPaths
            .Where(entry => !definedKeys.Contains(entry.Key))
            .ToLookup(entry => (entry.Key.Domain, entry.Value), entry => entry.Key);
        foreach (var added in manifests.Where(manifest => !entryPaths.ContainsKey(manifest.Key)))
        {
            var formerKeys = undefinedClusters[(added.Key.Domain, added.Entry.Path)].ToList();
            if (formerKeys.Count > 0)
            {
                yield return new(added, formerKeys.Min());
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
        Dictionary<ClusterKey, string?> removedPaths
    )
    {
        return
        [
            .. changedManifests.Select(manifest => CreateError(manifest.Location, manifest.Key)),
            .. removedPaths.Select(entry => CreateError(new(entry.Value ?? ".", 1, 1), entry.Key)),
        ];

        Finding CreateError(SourceLocation location, ClusterKey cluster) =>
            new(FindingSeverity.Error, location, "", $"{refusal}", BulkChangeLimit.Rule.Id, cluster);
    }
}
