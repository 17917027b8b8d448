namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

public sealed class MonitorSelectionTests
{
    private static readonly Dictionary<string, string> OfNamespace = new() { ["monitored"] = "yes" };

    [Theory]
    [InlineData("", "monitoring", false, "serviceMonitorSelector is not set")]
    [InlineData("serviceMonitorSelector: {}", "monitoring", true, "serviceMonitorSelector is empty")]
    [InlineData(
        "serviceMonitorSelector: {}",
        "shop",
        false,
        "in namespace shop. Without serviceMonitorNamespaceSelector, only resources in namespace monitoring"
    )]
    [InlineData("serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {}", "shop", true, "serviceMonitorSelector is empty")]
    [InlineData(
        "serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {matchLabels: {monitored: \"yes\"}}",
        "shop",
        true,
        "serviceMonitorSelector is empty"
    )]
    [InlineData(
        "serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {matchLabels: {monitored: \"no\"}}",
        "shop",
        false,
        "namespace shop do not match serviceMonitorNamespaceSelector (monitored=no)"
    )]
    [InlineData("serviceMonitorSelector: {matchLabels: {team: orders}}", "monitoring", true, "labels match serviceMonitorSelector")]
    [InlineData("serviceMonitorSelector: {matchLabels: {team: shop}}", "monitoring", false, "serviceMonitorSelector (team=shop)")]
    [InlineData(
        "serviceMonitorSelector: {matchExpressions: [{key: team, operator: In, values: [a, orders]}]}",
        "monitoring",
        true,
        "labels match serviceMonitorSelector"
    )]
    [InlineData(
        "serviceMonitorSelector: {matchExpressions: [{key: team, operator: NotIn, values: [orders]}]}",
        "monitoring",
        false,
        "serviceMonitorSelector (team not in (orders))"
    )]
    [InlineData(
        "serviceMonitorSelector: {matchExpressions: [{key: tier, operator: NotIn, values: [one]}]}",
        "monitoring",
        true,
        "labels match serviceMonitorSelector"
    )]
    [InlineData(
        "serviceMonitorSelector: {matchExpressions: [{key: tier, operator: Exists}]}",
        "monitoring",
        false,
        "serviceMonitorSelector (tier is set)"
    )]
    [InlineData(
        "serviceMonitorSelector: {matchExpressions: [{key: team, operator: DoesNotExist}]}",
        "monitoring",
        false,
        "serviceMonitorSelector (team is not set)"
    )]
    [InlineData(
        "podMonitorSelector: {}",
        "monitoring",
        false,
        "serviceMonitorSelector is not set, so no resources are selected. Set it to {}"
    )]
    public void Selection_follows_upstream_semantics_and_reports_its_reason(
        string selectors,
        string namespaceName,
        bool selected,
        string reason
    )
    {
        var prometheus = MonitoringManifestTests.Valid(
            $"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main, namespace: monitoring}}\nspec: "
                + $"{{serviceAccountName: prometheus, {selectors}}}"
        );
        var monitor = MonitoringManifestTests.Valid(
            $"apiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\nmetadata: {{name: etcd, namespace: {namespaceName}, labels: "
                + $"{{team: orders}}}}\nspec: {{selector: {{}}, endpoints: []}}"
        );
        var verdict = MonitorSelection.Evaluate(prometheus, monitor, OfNamespace);

        Assert.Equal(selected, verdict.IsSelected);
        Assert.Contains(reason, verdict.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("port: web", true, "")]
    [InlineData("port: web, bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token", false, "endpoints[1].bearerTokenFile")]
    [InlineData("port: web, tlsConfig: {caFile: /etc/ca.crt}", false, "endpoints[1].tlsConfig.caFile")]
    [InlineData("port: web, tlsConfig: {cert: {secret: {name: a, key: c}}, keySecret: {name: a, key: b}}", true, "")]
    public void ServiceMonitor_that_reads_files_is_excluded_if_file_access_is_denied(string endpoint, bool selected, string named)
    {
        var prometheus = MonitoringManifestTests.Valid(
            "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {serviceMonitorSelector: "
                + "{}, serviceAccountName: prometheus, arbitraryFSAccessThroughSMs: {deny: true}}"
        );
        var monitor = MonitoringManifestTests.Valid(
            $"apiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\nmetadata: {{name: etcd}}\nspec: {{selector: {{}}, "
                + $"endpoints: [{{port: web}}, {{{endpoint}}}]}}"
        );

        var verdict = MonitorSelection.Evaluate(prometheus, monitor, OfNamespace);

        Assert.Equal(selected, verdict.IsSelected);
        Assert.Contains(named, verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Namespace_label_selector_matches_nothing_if_labels_are_unavailable()
    {
        var prometheus = MonitoringManifestTests.Valid(
            "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {ruleSelector: {}, "
                + "ruleNamespaceSelector: {matchLabels: {a: b}}}"
        );
        var rule = MonitoringManifestTests.Valid(
            "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: a, namespace: shop}\nspec: {groups: []}"
        );
        Assert.False(MonitorSelection.Evaluate(prometheus, rule, namespaceLabels: null).IsSelected);
    }
}
