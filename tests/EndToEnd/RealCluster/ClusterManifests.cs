namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>Creates the manifests that the tests commit. They start from the output of <c>init</c>, as a new user's manifests do.</summary>
internal static class ClusterManifests
{
    /// <summary>A container's security context, as JSON, that meets the restricted Pod Security Standard.</summary>
    public const string RestrictedContainer = """
        {"runAsNonRoot": true, "runAsUser": 1654, "allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]},
         "seccompProfile": {"type": "RuntimeDefault"}}
        """;

    public const string Alert = "OrdersIsMonitored";

    /// <summary>The alert needs target discovery, a scrape and a rule evaluation.</summary>
    public const string Rule = $$"""
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: monitored, namespace: {{ClusterRun.MonitoringNamespace}} }
        spec:
          groups:
            - name: monitored
              rules:
                - {alert: {{Alert}}, expr: "sum(up) > 0", labels: {namespace: {{ClusterRun.MonitoringNamespace}} } }
        """;

    public static string Alertmanager =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: {{ClusterRun.MonitoringNamespace}} }
            spec:
              version: v{{Binaries.Alertmanager(Binaries.Newest)}}
              replicas: 2
              alertmanagerConfigSelector: {}
              securityContext: {runAsNonRoot: true, runAsUser: 65534, fsGroup: 65534, seccompProfile: {type: RuntimeDefault} }
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata: {name: gateway, namespace: {{ClusterRun.MonitoringNamespace}} }
            spec:
              route: {receiver: gateway, groupWait: 1s}
              receivers:
                - name: gateway
                  webhookConfigs: [{url: "http://{{GatewayPod.Host}}:{{GatewayPod.AlertPort}}"}]
            """;

    /// <param name="further">More lines of the spec, indented by two spaces.</param>
    public static async Task<string> EtcdAsync(string name, int size, string version, string further)
    {
        var lines = (await InitAsync($"etcd/{name}", ClusterRun.DatabaseNamespace))
            .Split('\n')
            .Where(line =>
                !line.StartsWith("  size:", StringComparison.Ordinal) && !line.StartsWith("  version:", StringComparison.Ordinal)
            );
        return $"{string.Join('\n', lines)}  size: {size}\n  version: {version}\n{further}\n";
    }

    public static async Task<string> PrometheusAsync() =>
        Regex.Replace(
            await InitAsync("prometheus/main", ClusterRun.MonitoringNamespace),
            "  version: .*",
            $"  version: v{Binaries.Prometheus(Binaries.Newest)}"
        );

    /// <summary>Selects by cluster alone, so that the rule would also match snapshot and restore pods.</summary>
    public static string RequiredAntiAffinity(string name) =>
        $$"""
              affinity:
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {gitops-operator.dev/cluster: {{name}} } } }
            """;

    private static async Task<string> InitAsync(string cluster, string @namespace) =>
        (await ProgramRun.OutputAsync([SandboxRun.OperatorProgram, "init", cluster], null, TestContext.Current.CancellationToken)).Replace(
            "namespace: default",
            $"namespace: {@namespace}",
            StringComparison.Ordinal
        );
}
