using GitOpsOperator.Reconcile.Modules;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Detects attempts to rename a cluster. A rename is detected if the manifest file of a running cluster now defines a cluster with a
/// different name. The operator creates a new, empty cluster under the new name.
/// </summary>
internal static class RenamedClusters
{
    /// <summary>Returns the cluster that a new manifest replaces, or null if the manifest does not replace a cluster.</summary>
    /// <param name="origins">The running clusters, each with the file that it was created from.</param>
    public static ClusterKey? FindReplacedCluster(
        ClusterDocument document,
        IReadOnlySet<ClusterKey> definedKeys,
        IReadOnlyDictionary<ClusterKey, ClusterOrigin> origins
    )
    {
        if (origins.ContainsKey(document.Key))
        {
            return null;
        }

        var removedKeys = origins
            .Where(cluster => cluster.Key.Domain == document.Key.Domain && !definedKeys.Contains(cluster.Key))
            .Where(cluster =>
                document.Origin is null ? IsSameFile(cluster.Value.Path, document.Location.Path) : cluster.Value.Path == document.Entry.Path
            )
            .Select(cluster => cluster.Key)
            .ToList();
        return removedKeys.Count == 0 ? null : removedKeys.Min();
    }

    /// <summary>Describes the effect of the attempted rename on the old and new clusters. The text has no trailing period.</summary>
    public static string DescribeRename(ClusterKey added, ClusterKey former) =>
        $"clusters cannot be renamed, so {added} will be a new, empty cluster. {former} keeps running with its data, but is no longer "
        + "managed. To migrate the data, see docs/git/removed-manifests.md#rename-a-cluster";

    public static Finding CreateWarning(ClusterDocument added, ClusterKey former) =>
        new(
            FindingSeverity.Warning,
            added.Location,
            "metadata.name",
            DescribeRename(added.Key, former),
            RepositoryValidationRules.NotRenamed.Id,
            added.Key
        );

    /// <summary>
    /// Returns true if two paths refer to the same file. A cluster records its manifest's full path in the repository, but a command may
    /// receive only a subfolder or a single file. The paths are therefore compared by suffix. Suffix matching is not suitable for Kustomize
    /// builds, because every overlay has a file with the same name.
    /// </summary>
    private static bool IsSameFile(string origin, string path) =>
        origin.Length > 0
        && (
            origin == path || origin.EndsWith($"/{path}", StringComparison.Ordinal) || path.EndsWith($"/{origin}", StringComparison.Ordinal)
        );
}
