using GitOpsOperator.Monitoring.Selection;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Evaluates the selectors of a Prometheus for its monitors and rules (see <see cref="ResourceSelector"/>).</summary>
public static class MonitorSelection
{
    private static readonly string[] TlsFiles = ["caFile", "certFile", "keyFile"];

    /// <summary>
    /// The prefix of the selector fields for each selectable kind. For example, <c>serviceMonitor</c> is the prefix of
    /// <c>serviceMonitorSelector</c>.
    /// </summary>
    public static IEnumerable<string> Prefixes => MonitoringKind.InCluster.Select(kind => GetSelectorPrefix(kind.Name));

    /// <summary>The Prometheus fields that restrict the behavior of selected monitors and rules.</summary>
    public static IEnumerable<string> Restrictions =>
        ["enforcedNamespaceLabel", "excludedFromEnforcement", "arbitraryFSAccessThroughSMs", "ignoreNamespaceSelectors"];

    /// <param name="namespaceLabels">
    /// The labels of the resource's namespace, or null if only the built-in namespace labels are known.
    /// </param>
    public static SelectionResult Evaluate(
        MonitoringManifest prometheus,
        MonitoringManifest candidate,
        IReadOnlyDictionary<string, string>? namespaceLabels
    )
    {
        var result = CreateSelector(prometheus, candidate.Kind).Evaluate(candidate.Key.Namespace, candidate.Labels, namespaceLabels);
        return result.IsSelected && FindFileAccessError(prometheus, candidate) is { } error ? new(false, error) : result;
    }

    public static ResourceSelector CreateSelector(MonitoringManifest prometheus, string kind) =>
        new(prometheus.Spec, prometheus.Key.Namespace, GetSelectorPrefix(kind));

    /// <summary>Returns true if the resource might be selected, based only on the information in Git.</summary>
    public static bool MaySelect(MonitoringManifest prometheus, MonitoringManifest candidate)
    {
        var field = GetSelectorPrefix(candidate.Kind);
        return PossibleSelection.Includes(
            prometheus.Spec[$"{field}Selector"],
            prometheus.Spec[$"{field}NamespaceSelector"],
            prometheus.Key.Namespace,
            candidate
        );
    }

    /// <summary>Returns true if the Prometheus can select resources of this kind. For example, agents cannot select rules.</summary>
    public static bool IsCandidate(MonitoringManifest prometheus, MonitoringManifest item) =>
        !item.DefinesCluster && !(PrometheusMode.FromKey(prometheus.Key).IsAgent && item.Kind == MonitoringKind.PrometheusRule.Name);

    public static IEnumerable<MonitoringKind> ListKinds(MonitoringManifest prometheus) =>
        MonitoringKind.InCluster.Where(kind => kind != MonitoringKind.PrometheusRule || !PrometheusMode.FromKey(prometheus.Key).IsAgent);

    /// <summary>
    /// Rejects a ServiceMonitor that refers to files in the Prometheus container if <c>arbitraryFSAccessThroughSMs.deny</c> is set. Such a
    /// monitor could send the service account token to any target. As in prometheus-operator, other kinds are not checked (see
    /// ArbitraryFSAccessThroughSMsConfig at https://prometheus-operator.dev/docs/api-reference/api/).
    /// </summary>
    internal static string? FindFileAccessError(MonitoringManifest prometheus, MonitoringManifest candidate)
    {
        if (prometheus.Spec["arbitraryFSAccessThroughSMs"]["deny"].Boolean != true || candidate.Kind != MonitoringKind.ServiceMonitor.Name)
        {
            return null;
        }

        var endpoints = candidate.Spec["endpoints"].Items;
        var fileFields = endpoints.SelectMany((endpoint, index) => ListFileFields(endpoint).Select(file => $"endpoints[{index}].{file}"));
        return fileFields.FirstOrDefault() is { } fieldPath
            ? $"{fieldPath} cannot refer to a file in the Prometheus container, because arbitraryFSAccessThroughSMs.deny is true. "
                + "Use a Secret instead"
            : null;
    }

    private static IEnumerable<string> ListFileFields(SpecNode endpoint) =>
        [
            .. endpoint["bearerTokenFile"].NonEmptyText is null ? Array.Empty<string>() : ["bearerTokenFile"],
            .. TlsFiles.Where(file => endpoint["tlsConfig"][file].NonEmptyText is not null).Select(file => $"tlsConfig.{file}"),
        ];

    private static string GetSelectorPrefix(string kind) =>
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
