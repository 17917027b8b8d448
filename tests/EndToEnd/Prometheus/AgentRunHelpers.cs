namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Provides a PrometheusAgent named <c>edge</c>, and a Prometheus named <c>main</c> that receives its samples.</summary>
internal static class AgentRunHelpers
{
    public const string Status = "status/default/prometheusagent-edge.yaml";

    public static string Newest => Binaries.Prometheus(Binaries.Newest);

    /// <summary>The manifest of a Prometheus that stores the agents' samples and scrapes no targets.</summary>
    public static string Store =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata:
              name: main
            spec:
              version: v{{Newest}}
              serviceAccountName: prometheus
              enableRemoteWriteReceiver: true
            """;

    public static string Agent(string more = "", string? version = null) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: PrometheusAgent
            metadata:
              name: edge
            spec:
              version: v{{version ?? Newest}}
              serviceAccountName: prometheus
              serviceMonitorSelector: {}
              remoteWrite:
              - url: http://prometheus-operated.default.svc:9090/api/v1/write
            {{more}}
            """;

    public static string OnEachNode(string more = "") =>
        Agent($"  mode: DaemonSet\n{more}").Replace("serviceMonitorSelector", "podMonitorSelector", StringComparison.Ordinal);

    public const string AgentMonitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: PodMonitor
        metadata:
          name: agents
        spec:
          selector:
            matchLabels:
              app.kubernetes.io/name: prometheus-agent
          podMetricsEndpoints:
          - port: web
            interval: 2s
        """;

    public static async Task<bool> HasSentAsync(PrometheusRun run, CancellationToken cancellationToken, string labels = "") =>
        (
            await run.QueryAsync(
                "prometheus-main-0",
                $"/api/v1/query?query=up%7Bprometheus%3D%22default/edge%22,{labels}%7D%3D%3D1",
                cancellationToken
            )
        )
            .GetProperty("result")
            .GetArrayLength() > 0;

    public static Task<string> ConvergedAsync(PrometheusRun run, int ready, CancellationToken cancellationToken) =>
        run.UntilFileAsync(
            Status,
            $"{ready} agents converged",
            status =>
                status.Contains("phase: Converged", StringComparison.Ordinal)
                && status.Contains($"summary: {ready}/{ready} ready", StringComparison.Ordinal),
            cancellationToken
        );
}
