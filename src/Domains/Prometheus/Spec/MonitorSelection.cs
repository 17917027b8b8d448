using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Whether a Prometheus selects an object, and why.</summary>
/// <param name="Reason">For a person: what selected it, or what did not match.</param>
public sealed record SelectionResult(bool IsSelected, string Reason);

/// <summary>
/// Selection as upstream does it (https://prometheus-operator.dev/docs/api-reference/api/): no selector selects nothing, an empty one
/// everything; without a selector of namespaces only the Prometheus' own is looked into, with an empty one all are.
/// </summary>
public static class MonitorSelection
{
    private static readonly string[] TlsFiles = ["caFile", "certFile", "keyFile"];

    /// <summary>What the names of the selectors begin with, one for each kind.</summary>
    public static IEnumerable<string> Prefixes => MonitoringKind.InCluster.Select(kind => Prefix(kind.Name));

    /// <summary>The fields of a Prometheus that restrict what selected monitors and rules may do.</summary>
    public static IEnumerable<string> Restrictions =>
        ["enforcedNamespaceLabel", "excludedFromEnforcement", "arbitraryFSAccessThroughSMs", "ignoreNamespaceSelectors"];

    /// <param name="namespaceLabels">
    /// The labels of the object's namespace; null where only those are known that every namespace has.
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
            return new(false, $"{field}Selector is not set, which selects nothing; {{}} would select all");
        }

        if (NamespaceMismatch(prometheus, candidate.Key.Namespace, field, namespaceLabels) is { } wrongNamespace)
        {
            return new(false, wrongNamespace);
        }

        if (new LabelSelector(byLabels).Mismatch(candidate.Labels) is { } condition)
        {
            return new(false, $"{field}Selector wants {condition}");
        }

        return FileAccess(prometheus, candidate) is { } forbidden
            ? new(false, forbidden)
            : new(true, byLabels.IsBlank ? $"{field}Selector is empty, which selects all" : $"{field}Selector matches its labels");
    }

    /// <summary>Returns whether it selects anything of an object's kind and namespace.</summary>
    public static bool LooksInto(MonitoringDocument prometheus, ClusterKey item, IReadOnlyDictionary<string, string>? namespaceLabels) =>
        MonitoringKind.InCluster.FirstOrDefault(kind => kind.Domain == item.Domain) is not { } kind
        || (
            prometheus.Spec[$"{Prefix(kind.Name)}Selector"].Exists
            && NamespaceMismatch(prometheus, item.Namespace, Prefix(kind.Name), namespaceLabels) is null
        );

    /// <summary>Returns whether the object may be selected, as far as git tells.</summary>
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

    /// <summary>Whether it is of a kind that can be selected at all: agents evaluate no rules.</summary>
    public static bool IsCandidate(MonitoringDocument prometheus, MonitoringDocument item) =>
        !item.DefinesCluster && !(PrometheusMode.FromKey(prometheus.Key).IsAgent && item.Kind == MonitoringKind.PrometheusRule.Name);

    /// <summary>The selectors of namespaces that go by labels which not every namespace has; by name of the field.</summary>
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
                : $"it is in namespace {@namespace}, and without {field}NamespaceSelector only "
                    + $"{prometheus.Key.Namespace} is looked into";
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
            return $"the labels of namespace {@namespace} are not known, which {field}NamespaceSelector asks for";
        }

        return new LabelSelector(byNamespace).Mismatch(labels) is { } condition
            ? $"{field}NamespaceSelector wants {condition} of namespace {@namespace}"
            : null;
    }

    /// <summary>
    /// A monitor that has Prometheus read files of its own container can have it send its service account's token anywhere
    /// (https://prometheus-operator.dev/docs/api-reference/api/, ArbitraryFSAccessThroughSMsConfig). As upstream, of ServiceMonitors.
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
            ? $"arbitraryFSAccessThroughSMs.deny is true, and {first} names a file in Prometheus' own container; name a Secret instead"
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
            _ => throw new ArgumentException($"A Prometheus selects no {kind}", nameof(kind)),
        };
}
