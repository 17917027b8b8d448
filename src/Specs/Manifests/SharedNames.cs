namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// A Kubernetes object that the operator creates for a cluster. The object's name can collide with the name of another cluster's object.
/// </summary>
/// <param name="Severity">The severity of a collision. Use <c>Warning</c> if the object exists only in some cases.</param>
/// <param name="SourceField">
/// The manifest field that causes the object to be created. The user can change this field to resolve a collision. Null if the object is
/// always created, in which case the other cluster must be renamed.
/// </param>
public sealed record OwnObject(FindingSeverity Severity, string? SourceField = null);

/// <summary>
/// Finds pairs of clusters whose Kubernetes objects would have the same name. In such a pair, one cluster would block the other. For
/// example, the etcd cluster <c>prometheus-main</c> and the Prometheus <c>main-0</c> would both need a StatefulSet named
/// <c>prometheus-main-0</c>. Similarly, the Prometheus servers <c>main</c> and <c>main-confirmed</c> would need Secrets with the same name.
/// </summary>
internal static class SharedNames
{
    public static IEnumerable<Finding> FindConflicts(IReadOnlyCollection<ClusterManifest> manifests)
    {
        var manifestsByPrefix = manifests.ToLookup(manifest => (manifest.Key.Namespace, manifest.ObjectName));
        var conflicts = new List<Finding>();
        foreach (var manifest in manifests)
        {
            foreach (var statefulSetName in manifest.SetNames)
            {
                conflicts.AddRange(FindStatefulSetConflicts(manifest, statefulSetName, manifestsByPrefix));
            }
        }

        return conflicts;
    }

    private static List<Finding> FindStatefulSetConflicts(
        ClusterManifest manifest,
        string statefulSetName,
        ILookup<(string Namespace, string ObjectName), ClusterManifest> manifestsByPrefix
    )
    {
        var conflicts = new List<Finding>();
        foreach (var hyphenIndex in FindHyphens(statefulSetName))
        {
            var prefix = statefulSetName[..hyphenIndex];
            var suffix = statefulSetName[(hyphenIndex + 1)..];
            foreach (var prefixOwner in manifestsByPrefix[(manifest.Key.Namespace, prefix)])
            {
                if (prefixOwner.Key != manifest.Key && prefixOwner.FindObject(suffix) is { } sharedObject)
                {
                    conflicts.AddRange(CreateConflictFindings(manifest, prefixOwner, statefulSetName, sharedObject));
                }
            }
        }

        return conflicts;
    }

    private static IEnumerable<int> FindHyphens(string name) => Enumerable.Range(0, name.Length).Where(index => name[index] == '-');

    private static IEnumerable<Finding> CreateConflictFindings(
        ClusterManifest manifest,
        ClusterManifest prefixOwner,
        string objectName,
        OwnObject sharedObject
    )
    {
        if (manifest.Key.Domain != prefixOwner.Key.Domain)
        {
            // The manifests do not show which cluster existed first, so both are reported.
            const string Advice = "Rename one of the two clusters";
            yield return CreateFinding(sharedObject.Severity, manifest, prefixOwner, objectName, "metadata.name", Advice);
            yield return CreateFinding(sharedObject.Severity, prefixOwner, manifest, objectName, "metadata.name", Advice);
        }
        else if (sharedObject.SourceField is { } field)
        {
            yield return CreateFinding(
                sharedObject.Severity,
                prefixOwner,
                manifest,
                objectName,
                field,
                "Change this field, or rename one of the two clusters"
            );
        }
        else
        {
            yield return CreateFinding(sharedObject.Severity, manifest, prefixOwner, objectName, "metadata.name", "Rename this cluster");
        }
    }

    /// <param name="manifest">The manifest that must be changed.</param>
    private static Finding CreateFinding(
        FindingSeverity severity,
        ClusterManifest manifest,
        ClusterManifest otherManifest,
        string objectName,
        string field,
        string advice
    ) =>
        new(
            severity,
            manifest.Location,
            field,
            $"name conflict: this cluster and {otherManifest.Key} ({otherManifest.Location}) "
                + $"would both create an object named {objectName}. {advice}",
            ManifestRules.Name.Id,
            manifest.Key
        );
}
