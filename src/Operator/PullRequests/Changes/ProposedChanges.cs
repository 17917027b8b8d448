using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.PullRequests.Changes;

internal static class ProposedChanges
{
    /// <param name="pathsByCluster">The manifest file of each cluster that the target branch defines.</param>
    public static ImmutableArray<ProposedChange> Compute(
        DesiredState targetState,
        DesiredState mergedState,
        Dictionary<ClusterKey, string> pathsByCluster
    )
    {
        var oldManifests = targetState.Manifests.ToDictionary(manifest => manifest.Key);
        var newKeys = mergedState.Manifests.Select(manifest => manifest.Key).ToHashSet();
        var changes = mergedState
            .Manifests.Select(manifest => CreateChange(oldManifests.GetValueOrDefault(manifest.Key), manifest, pathsByCluster))
            .OfType<ProposedChange>()
            .ToList();

        // A manifest that becomes invalid does not count as removed. The cluster keeps its previous manifest, and the review reports the
        // validation error.
        foreach (var (cluster, path) in pathsByCluster)
        {
            if (!newKeys.Contains(cluster) && mergedState.IsRemovedFromGit(cluster))
            {
                var entryPath = oldManifests.GetValueOrDefault(cluster)?.Entry.Path;
                changes.Add(new(cluster, path, ManifestChangeKind.Removed, Fields: [], Manifest: null) { RemovedEntryPath = entryPath });
            }
        }

        return [.. changes.OrderBy(change => change.Cluster)];
    }

    /// <summary>
    /// Returns the clusters whose manifests are invalid after the merge, or whose only change is an invalid selected resource.
    /// </summary>
    public static ImmutableArray<ClusterKey> FindInvalidClusters(
        DesiredState targetState,
        DesiredState mergedState,
        Dictionary<ClusterKey, string> pathsByCluster
    )
    {
        var oldManifests = targetState.Manifests.ToDictionary(manifest => manifest.Key);
        var newManifests = mergedState.Manifests.ToDictionary(manifest => manifest.Key);
        List<ClusterKey> invalidClusters = [];
        foreach (var cluster in pathsByCluster.Keys)
        {
            var isInvalid = newManifests.TryGetValue(cluster, out var proposedManifest)
                ? OnlyInvalidatesResource(oldManifests.GetValueOrDefault(cluster), proposedManifest)
                : !mergedState.IsRemovedFromGit(cluster);
            if (isInvalid)
            {
                invalidClusters.Add(cluster);
            }
        }

        return [.. invalidClusters];
    }

    /// <summary>Adds the clusters that a Helm release changes. Their baseline is the manifest in Git, with live objects.</summary>
    public static ImmutableArray<ProposedChange> AddChartEffects(ImmutableArray<ProposedChange> changes, IEnumerable<ChartEffect> effects)
    {
        var changesByCluster = changes.ToDictionary(change => change.Cluster);
        foreach (var effect in effects.Where(effect => !effect.IsEmpty))
        {
            var (key, manifest) = (effect.Manifest.Key, effect.GitManifest);
            var unchanged = new ProposedChange(key, manifest.Location.Path, ManifestChangeKind.Changed, Fields: [], manifest)
            {
                PreviousManifest = manifest,
            };
            var change = changesByCluster.GetValueOrDefault(key, unchanged);
            changesByCluster[key] = change with { Manifest = effect.Manifest, Fields = [.. effect.Fields, .. change.Fields] };
        }

        return [.. changesByCluster.Values.OrderBy(change => change.Cluster)];
    }

    private static bool OnlyInvalidatesResource(ClusterManifest? previousManifest, ClusterManifest proposedManifest)
    {
        if (previousManifest is null)
        {
            return false;
        }

        var effectiveManifest = proposedManifest.WithLastKnownGood(previousManifest);
        var hasInvalidResource = !ReferenceEquals(effectiveManifest, proposedManifest);
        return hasInvalidResource
            && effectiveManifest.Fields.SequenceEqual(previousManifest.Fields)
            && !proposedManifest.Fields.SequenceEqual(previousManifest.Fields);
    }

    private static ProposedChange? CreateChange(
        ClusterManifest? previousManifest,
        ClusterManifest proposedManifest,
        Dictionary<ClusterKey, string> pathsByCluster
    )
    {
        var key = proposedManifest.Key;

        // If the merge would make a selected resource such as a monitor invalid, the cluster keeps the previous version of that resource.
        var effectiveManifest = previousManifest is null ? proposedManifest : proposedManifest.WithLastKnownGood(previousManifest);
        var fieldChanges = FieldChange.Compare(
            previousManifest?.Fields ?? ImmutableSortedDictionary<string, string>.Empty,
            effectiveManifest.Fields
        );
        if (fieldChanges.IsEmpty)
        {
            return null;
        }

        // Fixing an invalid manifest does not count as adding a cluster.
        var changeKind = pathsByCluster.ContainsKey(key) ? ManifestChangeKind.Changed : ManifestChangeKind.Added;

        // Share unchanged fields with the previous manifest to save memory. A Prometheus manifest holds the fields of all its monitors, and
        // the manifest remains cached while the pull request is open.
        var manifestToCache = previousManifest is null ? proposedManifest : proposedManifest.ShareFieldsWith(previousManifest);
        return new(key, proposedManifest.Location.Path, changeKind, fieldChanges, manifestToCache) { PreviousManifest = previousManifest };
    }
}
