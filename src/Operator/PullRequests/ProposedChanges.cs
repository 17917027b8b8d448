using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.PullRequests;

internal static class ProposedChanges
{
    /// <param name="paths">The manifest file of each cluster that the target branch defines.</param>
    public static ImmutableArray<ProposedChange> Compute(DesiredState before, DesiredState after, Dictionary<ClusterKey, string> paths)
    {
        var oldManifests = before.Manifests.ToDictionary(manifest => manifest.Key);
        var newKeys = after.Manifests.Select(manifest => manifest.Key).ToHashSet();
        var changes = after.Manifests.Select(manifest => CreateChange(oldManifests.GetValueOrDefault(manifest.Key), manifest, paths));

        // A manifest that becomes invalid does not count as removed. The cluster keeps its previous manifest, and the review reports the
        // validation error.
        var removals = paths
            .Where(entry => !newKeys.Contains(entry.Key) && after.IsRemovedFromGit(entry.Key))
            .Select(entry => new ProposedChange(entry.Key, entry.Value, ManifestChangeKind.Removed, [], null)
            {
                RemovedEntryPath = oldManifests.GetValueOrDefault(entry.Key)?.Entry.Path,
            });
        return [.. changes.OfType<ProposedChange>().Concat(removals).OrderBy(change => change.Cluster)];
    }

    /// <summary>
    /// Returns the clusters whose manifests are invalid after the merge, or whose only change is an invalid selected resource.
    /// </summary>
    public static ImmutableArray<ClusterKey> FindInvalid(DesiredState before, DesiredState after, Dictionary<ClusterKey, string> paths)
    {
        var oldManifests = before.Manifests.ToDictionary(manifest => manifest.Key);
        var newManifests = after.Manifests.ToDictionary(manifest => manifest.Key);
        return [.. paths.Keys.Where(IsInvalid)];

        bool IsInvalid(ClusterKey key) =>
            newManifests.TryGetValue(key, out var proposed) ? LosesResource(proposed) : !after.IsRemovedFromGit(key);

        bool LosesResource(ClusterManifest proposed) =>
            oldManifests.TryGetValue(proposed.Key, out var previous)
            && proposed.WithLastKnownGood(previous) is var effective
            && !ReferenceEquals(effective, proposed)
            && effective.Fields.SequenceEqual(previous.Fields)
            && !proposed.Fields.SequenceEqual(previous.Fields);
    }

    private static ProposedChange? CreateChange(ClusterManifest? previous, ClusterManifest proposed, Dictionary<ClusterKey, string> paths)
    {
        var key = proposed.Key;

        // If the merge would make a selected resource such as a monitor invalid, the cluster keeps the previous version of that resource.
        var effective = previous is null ? proposed : proposed.WithLastKnownGood(previous);
        var fields = FieldChange.Compare(previous?.Fields ?? ImmutableSortedDictionary<string, string>.Empty, effective.Fields);
        if (fields.IsEmpty)
        {
            return null;
        }

        // Fixing an invalid manifest does not count as adding a cluster.
        var isNew = !paths.ContainsKey(key);

        // Share unchanged fields with the previous manifest to save memory. A Prometheus manifest holds the fields of all its monitors, and
        // the manifest remains cached while the pull request is open.
        var manifest = previous is null ? proposed : proposed.ShareFieldsWith(previous);
        return new(key, proposed.Location.Path, isNew ? ManifestChangeKind.Added : ManifestChangeKind.Changed, fields, manifest)
        {
            PreviousManifest = previous,
        };
    }
}
