namespace GitOpsOperator.Specs;

/// <summary>A Kubernetes object of one cluster whose name can collide with an object of another cluster.</summary>
/// <param name="Severity">The severity of a collision. Use <c>Warning</c> if the object exists only in some cases.</param>
/// <param name="AskedForBy">
/// The field that causes the owner to create the object, and that the user must change. Null if the owner always creates the object. The
/// other cluster must then be renamed.
/// </param>
public sealed record OwnObject(FindingSeverity Severity, string? AskedForBy = null);

/// <summary>
/// Finds clusters whose object names collide, because one cluster would block the other. For example, member 0 of the etcd cluster
/// <c>prometheus-main</c> has the same StatefulSet name as the Prometheus <c>main-0</c>. Similarly, a Secret of the Prometheus <c>main</c>
/// has the same name as the configuration of the Prometheus <c>main-confirmed</c>.
/// </summary>
internal static class SharedNames
{
    public static IEnumerable<Finding> Find(IReadOnlyCollection<ClusterDocument> all)
    {
        var owners = all.ToLookup(document => (document.Key.Namespace, document.ObjectName));
        return from document in all
            from name in document.SetNames
            from end in Hyphens(name)
            from owner in owners[(document.Key.Namespace, name[..end])]
            where owner.Key != document.Key
            let shared = owner.FindObject(name[(end + 1)..])
            where shared is not null
            from finding in Report(document, owner, name, shared)
            select finding;
    }

    private static IEnumerable<int> Hyphens(string name) => Enumerable.Range(0, name.Length).Where(at => name[at] == '-');

    private static IEnumerable<Finding> Report(ClusterDocument document, ClusterDocument owner, string name, OwnObject shared)
    {
        if (document.Key.Domain != owner.Key.Domain)
        {
            // The manifests do not show which cluster existed first, so both are reported.
            const string Advice = "give one of them another name";
            yield return Report(shared.Severity, document, owner, name, "metadata.name", Advice);
            yield return Report(shared.Severity, owner, document, name, "metadata.name", Advice);
        }
        else if (shared.AskedForBy is { } field)
        {
            yield return Report(shared.Severity, owner, document, name, field, "change that, or give one of them another name");
        }
        else
        {
            yield return Report(shared.Severity, document, owner, name, "metadata.name", "give another name");
        }
    }

    /// <param name="at">The manifest that must be changed.</param>
    private static Finding Report(
        FindingSeverity severity,
        ClusterDocument at,
        ClusterDocument other,
        string name,
        string field,
        string advice
    ) =>
        new(
            severity,
            at.Location,
            field,
            $"{name} would be an object of {other.Key} ({other.Location}), too; {advice}",
            DocumentRules.Name.Id,
            at.Key
        );
}
