using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Whether a Prometheus selects a resource, and why.</summary>
/// <param name="Reason">A message for users. The message names the matching selector or the failed condition.</param>
public sealed record SelectionResult(bool IsSelected, string Reason);

/// <summary>
/// Selects resources in the same way as prometheus-operator (https://prometheus-operator.dev/docs/api-reference/api/). A missing label
/// selector matches no resources, and an empty one matches all resources. A missing namespace selector matches only the namespace of the
/// Prometheus, and an empty one matches all namespaces.
/// </summary>
public static class MonitorSelection
{
    private static readonly string[] TlsFiles = ["caFile", "certFile", "keyFile"];

    /// <summary>
    /// The prefix of the selector fields for each selectable kind. For example, <c>serviceMonitor</c> is the prefix of
    /// <c>serviceMonitorSelector</c>.
    /// </summary>
    public static IEnumerable<string> Prefixes => MonitoringKind.InCluster.Select(kind => Prefix(kind.Name));

    /// <summary>The Prometheus fields that restrict the behavior of selected monitors and rules.</summary>
    public static IEnumerable<string> Restrictions =>
        ["enforcedNamespaceLabel", "excludedFromEnforcement", "arbitraryFSAccessThroughSMs", "ignoreNamespaceSelectors"];

    /// <param name="namespaceLabels">
    /// The labels of the resource's namespace, or null if only the built-in namespace labels are known.
    /// </param>
    public static SelectionResult Evaluate(
        MonitoringDocument prometheus,
        MonitoringDocument candidate,
        IReadOnlyDictionary<string, string>? namespaceLabels
    )
    {
        var field = Prefix(candidate.Kind);
        var byLabels = prometheus.Spec[$"{field}Selector"];
        if (!byLabels.Exists)
        {
            return new(false, $"{field}Selector is not set, so no resources are selected. Set it to {{}} to select all resources");
        }

        if (NamespaceMismatch(prometheus, candidate.Key.Namespace, field, namespaceLabels) is { } wrongNamespace)
        {
            return new(false, wrongNamespace);
        }

        if (new LabelSelector(byLabels).Mismatch(candidate.Labels) is { } condition)
        {
            return new(false, $"the resource's labels do not match {field}Selector ({condition})");
        }

        return FileAccess(prometheus, candidate) is { } forbidden
            ? new(false, forbidden)
            : new(
                true,
                byLabels.IsBlank ? $"{field}Selector is empty, so it selects all resources" : $"the resource's labels match {field}Selector"
            );
    }

    /// <summary>Returns true if the Prometheus can select resources with the given kind and namespace.</summary>
    public static bool LooksInto(MonitoringDocument prometheus, ClusterKey item, IReadOnlyDictionary<string, string>? namespaceLabels) =>
        MonitoringKind.InCluster.FirstOrDefault(kind => kind.Domain == item.Domain) is not { } kind
        || (
            prometheus.Spec[$"{Prefix(kind.Name)}Selector"].Exists
            && NamespaceMismatch(prometheus, item.Namespace, Prefix(kind.Name), namespaceLabels) is null
        );

    /// <summary>Returns true if the resource might be selected, based only on the information in Git.</summary>
    public static bool MaySelect(MonitoringDocument prometheus, MonitoringDocument candidate)
    {
        var field = Prefix(candidate.Kind);
        return PossibleSelection.Includes(
            prometheus.Spec[$"{field}Selector"],
            prometheus.Spec[$"{field}NamespaceSelector"],
            prometheus.Key.Namespace,
            candidate
        );
    }

    /// <summary>Returns true if the Prometheus can select resources of this kind. For example, agents cannot select rules.</summary>
    public static bool IsCandidate(MonitoringDocument prometheus, MonitoringDocument item) =>
        !item.DefinesCluster && !(PrometheusMode.FromKey(prometheus.Key).IsAgent && item.Kind == MonitoringKind.PrometheusRule.Name);

    /// <summary>Returns the names of the namespace selector fields that depend on custom namespace labels.</summary>
    public static IEnumerable<string> FieldsByNamespaceLabels(MonitoringDocument prometheus) =>
        from kind in MonitoringKind.InCluster
        let field = $"{Prefix(kind.Name)}NamespaceSelector"
        where prometheus.Spec[field] is { Exists: true, IsBlank: false } selector && !NamespaceLabels.Suffice(new(selector))
        select field;

    private static string? NamespaceMismatch(
        MonitoringDocument prometheus,
        string @namespace,
        string field,
        IReadOnlyDictionary<string, string>? labels
    )
    {
        var byNamespace = prometheus.Spec[$"{field}NamespaceSelector"];
        if (!byNamespace.Exists)
        {
            return @namespace == prometheus.Key.Namespace
                ? null
                : $"the resource is in namespace {@namespace}. Without {field}NamespaceSelector, only resources in "
                    + $"namespace {prometheus.Key.Namespace} are selected";
        }

        if (byNamespace.IsBlank)
        {
            return null;
        }

        if (labels is null && NamespaceLabels.Suffice(new(byNamespace)))
        {
            labels = NamespaceLabels.Known(@namespace);
        }

        if (labels is null)
        {
            return $"cannot evaluate {field}NamespaceSelector, because the labels on namespace {@namespace} cannot be read";
        }

        return new LabelSelector(byNamespace).Mismatch(labels) is { } condition
            ? $"the labels on namespace {@namespace} do not match {field}NamespaceSelector ({condition})"
            : null;
    }

    /// <summary>
    /// Rejects a ServiceMonitor that refers to files in the Prometheus container if <c>arbitraryFSAccessThroughSMs.deny</c> is set. Such a
    /// monitor could send the service account token to any target. As in prometheus-operator, other kinds are not checked (see
    /// ArbitraryFSAccessThroughSMsConfig at https://prometheus-operator.dev/docs/api-reference/api/).
    /// </summary>
    private static string? FileAccess(MonitoringDocument prometheus, MonitoringDocument candidate)
    {
        if (prometheus.Spec["arbitraryFSAccessThroughSMs"]["deny"].Boolean != true || candidate.Kind != MonitoringKind.ServiceMonitor.Name)
        {
            return null;
        }

        return
            candidate
                .Spec["endpoints"]
                .Items.SelectMany((endpoint, index) => FilesOf(endpoint).Select(file => $"endpoints[{index}].{file}"))
                .FirstOrDefault()
                is { } first
            ? $"{first} cannot refer to a file in the Prometheus container, because arbitraryFSAccessThroughSMs.deny is true. "
                + "Use a Secret instead"
            : null;
    }

    private static IEnumerable<string> FilesOf(SpecNode endpoint) =>
        [
            .. endpoint["bearerTokenFile"].NonEmptyText is null ? Array.Empty<string>() : ["bearerTokenFile"],
            .. TlsFiles.Where(file => endpoint["tlsConfig"][file].NonEmptyText is not null).Select(file => $"tlsConfig.{file}"),
        ];

    private static string Prefix(string kind) =>
        kind switch
        {
            "ServiceMonitor" => "serviceMonitor",
            "PodMonitor" => "podMonitor",
            "Probe" => "probe",
            "PrometheusRule" => "rule",
            "ScrapeConfig" => "scrapeConfig",
            _ => throw new ArgumentException($"A Prometheus cannot select resources of kind {kind}", nameof(kind)),
        };
}
