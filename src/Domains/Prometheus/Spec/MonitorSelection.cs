using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Evaluates the selectors of a Prometheus for its monitors and rules (see <see cref="ResourceSelector"/>).</summary>
public static class MonitorSelection
{
    private static readonly string[] TlsFileFields = ["caFile", "certFile", "keyFile"];

    /// <summary>
    /// The prefix of the selector fields for each selectable kind. For example, <c>serviceMonitor</c> is the prefix of
    /// <c>serviceMonitorSelector</c>.
    /// </summary>
    public static IEnumerable<string> Prefixes => MonitoringKind.InCluster.Select(kind => ResourceSelector.GetPrefix(kind.Name));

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
        var selection = CreateSelector(prometheus, candidate.Kind).Evaluate(candidate.Key.Namespace, candidate.Labels, namespaceLabels);
        if (selection.IsSelected && FindFileAccessError(prometheus, candidate) is { } error)
        {
            return new SelectionResult(IsSelected: false, error);
        }

        return selection;
    }

    public static ResourceSelector CreateSelector(MonitoringManifest prometheus, string kind) =>
        new(prometheus.Spec, prometheus.Key.Namespace, ResourceSelector.GetPrefix(kind));

    /// <summary>Returns true if the resource might be selected, based only on the information in Git.</summary>
    public static bool MaySelect(MonitoringManifest prometheus, MonitoringManifest candidate)
    {
        var fieldPrefix = ResourceSelector.GetPrefix(candidate.Kind);
        return PossibleSelection.MaySelect(
            prometheus.Spec[$"{fieldPrefix}Selector"],
            prometheus.Spec[$"{fieldPrefix}NamespaceSelector"],
            prometheus.Key.Namespace,
            candidate
        );
    }

    /// <summary>Returns true if the Prometheus can select resources of this kind. For example, agents cannot select rules.</summary>
    public static bool IsCandidate(MonitoringManifest prometheus, MonitoringManifest resource)
    {
        if (resource.DefinesCluster)
        {
            return false;
        }

        var isRuleForAgent = PrometheusMode.FromKey(prometheus.Key).IsAgent && resource.Kind == MonitoringKind.PrometheusRule.Name;
        return !isRuleForAgent;
    }

    public static IEnumerable<MonitoringKind> ListKinds(MonitoringManifest prometheus) =>
        MonitoringKind.InCluster.Where(kind => kind != MonitoringKind.PrometheusRule || !PrometheusMode.FromKey(prometheus.Key).IsAgent);

    /// <summary>
    /// Rejects a ServiceMonitor that refers to files in the Prometheus container if <c>arbitraryFSAccessThroughSMs.deny</c> is set. Such a
    /// monitor could send the service account token to any target. As in prometheus-operator, other kinds are not checked (see
    /// ArbitraryFSAccessThroughSMsConfig at https://prometheus-operator.dev/docs/api-reference/api/).
    /// </summary>
    internal static string? FindFileAccessError(MonitoringManifest prometheus, MonitoringManifest candidate)
    {
        var deniesFileAccess = prometheus.Spec["arbitraryFSAccessThroughSMs"]["deny"].Boolean == true;
        if (!deniesFileAccess || candidate.Kind != MonitoringKind.ServiceMonitor.Name)
        {
            return null;
        }

        foreach (var (index, endpoint) in candidate.Spec["endpoints"].Items.Index())
        {
            if (FindFileField(endpoint) is { } fileField)
            {
                var fieldPath = $"endpoints[{index}].{fileField}";
                return $"{fieldPath} cannot refer to a file in the Prometheus container, because arbitraryFSAccessThroughSMs.deny is true. "
                    + "Use a Secret instead";
            }
        }

        return null;
    }

    private static string? FindFileField(SpecNode endpoint)
    {
        if (endpoint["bearerTokenFile"].NonEmptyText is not null)
        {
            return "bearerTokenFile";
        }

        var tlsField = TlsFileFields.FirstOrDefault(field => endpoint["tlsConfig"][field].NonEmptyText is not null);
        return tlsField is null ? null : $"tlsConfig.{tlsField}";
    }
}
