namespace GitOpsOperator.Specs;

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
        var owners = manifests.ToLookup(manifest => (manifest.Key.Namespace, manifest.ObjectName));
        return from manifest in manifests
            from name in manifest.SetNames
            from hyphen in FindHyphens(name)
            from owner in owners[(manifest.Key.Namespace, name[..hyphen])]
            where owner.Key != manifest.Key
            let sharedObject = owner.FindObject(name[(hyphen + 1)..])
            where sharedObject is not null
            from finding in ReportConflict(manifest, owner, name, sharedObject)
            select finding;
    }

    private static IEnumerable<int> FindHyphens(string name) => Enumerable.Range(0, name.Length).Where(index => name[index] == '-');

    private static IEnumerable<Finding> ReportConflict(ClusterManifest manifest, ClusterManifest owner, string name, OwnObject sharedObject)
    {
        if (manifest.Key.Domain != owner.Key.Domain)
        {
            // The manifests do not show which cluster existed first, so both are reported.
            const string Advice = "Rename one of the two clusters";
            yield return CreateFinding(sharedObject.Severity, manifest, owner, name, "metadata.name", Advice);
            yield return CreateFinding(sharedObject.Severity, owner, manifest, name, "metadata.name", Advice);
        }
        else if (sharedObject.SourceField is { } field)
        {
            yield return CreateFinding(
                sharedObject.Severity,
                owner,
                manifest,
                name,
                field,
                "Change this field, or rename one of the two clusters"
            );
        }
        else
        {
            yield return CreateFinding(sharedObject.Severity, manifest, owner, name, "metadata.name", "Rename this cluster");
        }
    }

    /// <param name="manifest">The manifest that must be changed.</param>
    private static Finding CreateFinding(
        FindingSeverity severity,
        ClusterManifest manifest,
        ClusterManifest other,
        string name,
        string field,
        string advice
    ) =>
        new(
            severity,
            manifest.Location,
            field,
            $"name conflict: this cluster and {other.Key} ({other.Location}) would both create an object named {name}. {advice}",
            ManifestRules.Name.Id,
            manifest.Key
        );
}
