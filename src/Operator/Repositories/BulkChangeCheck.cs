using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Rollouts;

namespace GitOpsOperator.Operator.Repositories;

internal sealed class BulkChangeCheck(BulkChangeLimit limit, ClusterSupervisor clusters)
{
    /// <summary>Returns the clusters that the revision no longer defines, each with the file that contained its manifest.</summary>
    /// <param name="baseline">The manifests that last passed the bulk change limit.</param>
    /// <param name="managedPaths">This shard's clusters, each with its file, or null if the file is unknown.</param>
    /// <param name="definedKeys">The clusters that the revision defines, including clusters with invalid manifests.</param>
    public static Dictionary<ClusterKey, string?> FindRemovedClusters(
        IReadOnlyDictionary<ClusterKey, ClusterDocument> baseline,
        IReadOnlyDictionary<ClusterKey, string?> managedPaths,
        HashSet<ClusterKey> definedKeys
    ) =>
        baseline
            .Select(entry => KeyValuePair.Create(entry.Key, (string?)entry.Value.Location.Path))
            .UnionBy(managedPaths, entry => entry.Key)
            .Where(entry => !definedKeys.Contains(entry.Key))
            .ToDictionary();

    /// <param name="baseline">The manifests that last passed the limit.</param>
    /// <param name="removedClusters">The clusters that the revision no longer defines, each with its former file.</param>
    public ImmutableArray<Finding> FindErrors(
        ImmutableArray<SourcedDocument> desired,
        IReadOnlyDictionary<ClusterKey, ClusterDocument> baseline,
        Dictionary<ClusterKey, string?> removedClusters,
        RevisionDocuments manifests,
        bool usesWaves
    )
    {
        // With rollout waves, changed clusters do not count toward the limit, because waves already prevent a mistake from reaching all
        // clusters. A change of render mode still counts, because waves detect only differences between commits.
        var changes = usesWaves
            ? []
            : desired.Where(document => IsChange(document, baseline)).Select(document => document.Document).ToList();
        var approvals = manifests.Documents.SelectMany(document => document.Document.Approvals);
        if (limit.Check(changes, removedClusters.Keys, [.. approvals]) is not { } refusal)
        {
            return [];
        }

        return
        [
            .. changes.Select(document => CreateError(document.Location, document.Key)),
            .. removedClusters.Select(entry => CreateError(new(entry.Value ?? ".", 1, 1), entry.Key)),
        ];

        Finding CreateError(SourceLocation location, ClusterKey cluster) =>
            new(FindingSeverity.Error, location, "", $"{refusal}", BulkChangeLimit.Rule.Id, cluster);
    }

    /// <summary>Returns the clusters for which a revision changes at most selected resources, and therefore withdraws no change.</summary>
    /// <param name="baseline">The manifests that last passed the limit. A cluster may have received another manifest since then.</param>
    public HashSet<ClusterKey> FindUnedited(
        ImmutableArray<SourcedDocument> desired,
        IReadOnlyDictionary<ClusterKey, ClusterDocument> baseline
    ) =>
        [
            .. from manifest in desired
            let previous = clusters.FindLastManifest(manifest.Cluster) ?? baseline.GetValueOrDefault(manifest.Cluster)
            where
                previous is not null
                && ManifestDigest.FromDocument(manifest.Document).EqualsExceptForResources(ManifestDigest.FromDocument(previous))
            select manifest.Cluster,
        ];

    private bool IsChange(SourcedDocument document, IReadOnlyDictionary<ClusterKey, ClusterDocument> baseline)
    {
        if (document.Document.IsSuspended)
        {
            // Do not count a manifest that disables reconciliation. It does not modify the cluster, and in an emergency a user may need to
            // disable reconciliation for all clusters.
            return false;
        }

        if (baseline.GetValueOrDefault(document.Cluster) is { } previous)
        {
            return document.Document.DiffersFrom(previous);
        }

        // The status branch shows whether the cluster already received this manifest before the restart. Such a manifest is not a new
        // change. If a safety rule refused the manifest, the cluster's last accepted manifest may still be an older one.
        var isAssigned = document.Source.RecordedStatus?.Revision == document.Source.Commit;
        return !isAssigned && clusters.IsChange(document.Document);
    }
}
