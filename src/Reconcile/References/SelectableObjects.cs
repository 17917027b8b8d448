using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.References;

/// <summary>The objects in the cluster that selectors of documents can match, at one moment.</summary>
/// <param name="Objects">The valid objects.</param>
/// <param name="Findings">Findings in all objects, also in the invalid ones.</param>
/// <param name="NamespaceLabels">Labels of each namespace.</param>
public sealed record SelectableObjects(
    ImmutableArray<ClusterDocument> Objects,
    ImmutableArray<Finding> Findings,
    ImmutableDictionary<string, IReadOnlyDictionary<string, string>> NamespaceLabels
)
{
    /// <summary>The place of such an object, instead of a file and line.</summary>
    public const string Place = "in the cluster";

    public static readonly SelectableObjects None = new([], [], ImmutableDictionary<string, IReadOnlyDictionary<string, string>>.Empty);

    /// <summary>
    /// Returns those in namespaces that the document's repository may use. Whoever selects an object gets the Secrets that it names.
    /// </summary>
    public SelectableObjects For(ClusterDocument document) =>
        this with
        {
            Objects = [.. Objects.Where(item => document.Policy.Reaches(item.Key.Namespace))],
            Findings = [.. Findings.Where(finding => document.Policy.Reaches(NamespaceOf(finding)))],
        };

    /// <summary>The path under which an object is read. An object may be too broken to tell its namespace.</summary>
    internal static string PathOf(string kind, string @namespace, string name) => $"{kind} {@namespace}/{name}.yaml";

    private static string NamespaceOf(Finding finding) =>
        finding.Subject?.Namespace ?? finding.Location.Path.Split(' ', '/').ElementAtOrDefault(1) ?? "";
}

/// <summary>Provides <see cref="SelectableObjects"/>.</summary>
public interface ISelectableObjects
{
    /// <summary>Whether objects in the cluster are watched. If not, only documents in git can be selected.</summary>
    bool WatchesObjects { get; }

    /// <summary>Whether the labels of namespaces are known, not only their names.</summary>
    bool KnowsNamespaces => true;

    SelectableObjects Now { get; }
}
