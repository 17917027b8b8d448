using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// The monitors and rules that a Prometheus can select, with the origin of each. The resources come from the Git repository of the
/// Prometheus and, optionally, from the Kubernetes cluster. If Git and the cluster contain a resource with the same kind, namespace and
/// name, the copy in the cluster is ignored.
/// </summary>
/// <remarks>Resources from Kubernetes are added during each observation. They are not part of the desired state from Git.</remarks>
internal sealed class SelectionCandidates
{
    private readonly MonitoringDocument _prometheus;
    private readonly SelectableObjects _live;
    private readonly ImmutableHashSet<ClusterKey> _ofCluster;
    private readonly string? _refusal;
    private readonly bool _knowsNamespaces;
    private readonly ImmutableArray<string> _byNamespaceLabels;

    private SelectionCandidates(
        PrometheusDocument document,
        IEnumerable<ClusterKey> unread,
        SelectableObjects live,
        bool takes,
        bool knowsNamespaces,
        string? refusal
    )
    {
        var inGit = document.Objects.Select(item => item.Key).Concat(document.BrokenObjects).Concat(unread).ToHashSet();
        var added = takes
            ? live
                .Objects.Cast<MonitoringDocument>()
                .Where(item => !inGit.Contains(item.Key) && MonitorSelection.IsCandidate(document.Prometheus, item))
                .ToList()
            : [];
        var findings = takes ? live.Findings.RemoveAll(finding => finding.Subject is { } key && inGit.Contains(key)) : [];
        (_prometheus, _live, _refusal) = (document.Prometheus, live with { Findings = findings }, refusal);
        _knowsNamespaces = knowsNamespaces;
        _byNamespaceLabels = knowsNamespaces ? [] : [.. MonitorSelection.FieldsByNamespaceLabels(document.Prometheus)];
        _ofCluster = [.. added.Select(item => item.Key)];
        Objects = added.Count == 0 ? document.Objects : [.. document.Objects.Concat(added).OrderBy(item => item.Key)];
    }

    public ImmutableArray<MonitoringDocument> Objects { get; }

    /// <param name="unread">
    /// The resources that Prometheus has loaded but whose files in Git are unreadable. A copy in the Kubernetes cluster must not replace
    /// such a resource.
    /// </param>
    public static SelectionCandidates Collect(PrometheusDocument document, ISelectableObjects? cluster, IEnumerable<ClusterKey> unread) =>
        new(
            document,
            unread,
            cluster?.Now.For(document) ?? SelectableObjects.None,
            takes: cluster is { WatchesObjects: true } && document.TakesFromCluster != false,
            knowsNamespaces: cluster is not { KnowsNamespaces: false },
            refusal: cluster is { WatchesObjects: false } && document.TakesFromCluster == true
                ? $"{PrometheusDocument.ObjectsFromAnnotation} requests monitors and rules from the Kubernetes cluster, but the "
                    + "operator is not configured to watch them. Enable prometheus.objectsFromCluster"
                : null
        );

    /// <summary>
    /// Returns the labels of a namespace. If the API server has reported no labels, returns the built-in labels that every namespace has.
    /// Returns null if the operator cannot read namespaces.
    /// </summary>
    public IReadOnlyDictionary<string, string>? LabelsOf(string @namespace)
    {
        if (!_knowsNamespaces)
        {
            return null;
        }

        return _live.NamespaceLabels.GetValueOrDefault(@namespace) is { Count: > 0 } labels ? labels : NamespaceLabels.Known(@namespace);
    }

    public bool IsOfCluster(MonitoringDocument item) => _ofCluster.Contains(item.Key);

    public string GetLocation(MonitoringDocument item) =>
        IsOfCluster(item) ? SelectableObjects.Place : $"{item.Location.Path}:{item.Location.Line}";

    /// <summary>
    /// Returns warnings about the monitors and rules in the Kubernetes cluster. An invalid resource is reported if the Prometheus might
    /// have selected it. Ignored fields are reported only for selected resources.
    /// </summary>
    public IEnumerable<string> NotesOn(IReadOnlySet<ClusterKey> selected) =>
        [
            .. _refusal is { } refusal ? new[] { refusal } : [],
            .. _byNamespaceLabels.Select(field =>
                $"{field} matches no namespaces, because a namespace-scoped operator cannot read namespace labels"
            ),
            .. _live
                .Findings.Where(finding =>
                    (finding.Severity == FindingSeverity.Error && MayBeSelected(finding))
                    || (finding.Subject is { } subject && selected.Contains(subject) && _ofCluster.Contains(subject))
                )
                .Select(finding =>
                    $"in-cluster resource {NameOf(finding)}{(finding.Severity == FindingSeverity.Error ? " is skipped" : "")}: "
                    + $"{(finding.Field.Length == 0 ? "" : finding.Field + ": ")}{finding.Message}"
                ),
        ];

    /// <summary>
    /// Returns true if the Prometheus might select an invalid resource. The label selector is not evaluated, because the labels of the
    /// resource may be unreadable. The namespace is still checked.
    /// </summary>
    private bool MayBeSelected(Finding finding) =>
        finding.Subject is not { } broken || MonitorSelection.LooksInto(_prometheus, broken, LabelsOf(broken.Namespace));

    /// <summary>
    /// Returns the name of the Kubernetes object that a validation finding refers to. The name is the finding's path without the file
    /// extension.
    /// </summary>
    private static string NameOf(Finding finding) => Path.ChangeExtension(finding.Location.Path, null);
}
