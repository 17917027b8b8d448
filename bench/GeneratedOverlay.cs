namespace GitOpsOperator.Bench;

/// <summary>Generates a base and an overlay. The operator supports every resource, so it cannot skip any of them.</summary>
internal static class GeneratedOverlay
{
    public const string Folder = "overlay";
    public const int Resources = Clusters + (2 * Services);

    private const int Clusters = 20;
    private const int Services = 90;

    public static (string Path, string? Content)[] CreateFiles()
    {
        var clusters = Enumerable.Range(0, Clusters).ToList();
        var services = Enumerable.Range(0, Services).ToList();
        List<(string Name, string Content)> resources =
        [
            .. clusters.Select(number => ($"etcd-{number}.yaml", Etcd(number, "{size: 3, version: 3.5.16, storage: {size: 8Gi}}"))),
            .. services.Select(number => ($"monitor-{number}.yaml", Monitor(number))),
            .. services.Select(number => ($"rule-{number}.yaml", Rule(number))),
        ];
        var overlay = $$"""
            namespace: production
            labels: [{pairs: {environment: production} }]
            resources: [../base]
            patches: [{{string.Join(", ", clusters.Select(number => $"{{path: size-{number}.yaml}}"))}}]
            """;
        return
        [
            .. resources.Select(file => ($"base/{file.Name}", file.Content)),
            ("base/kustomization.yaml", $"resources: [{string.Join(", ", resources.Select(file => file.Name))}]"),
            .. clusters.Select(number => ($"{Folder}/size-{number}.yaml", Etcd(number, "{size: 5}"))),
            ($"{Folder}/kustomization.yaml", overlay),
        ];
    }

    private static string Etcd(int number, string spec) =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: orders-{number}
            spec: {spec}
            """;

    private static string Monitor(int number) =>
        $"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata:
              name: service-{number}
            spec:
              selector:
                matchLabels:
                  app: service-{number}
              endpoints:
                - port: metrics
                  interval: 30s
            """;

    private static string Rule(int number) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata:
              name: service-{{number}}
            spec:
              groups:
                - name: availability
                  rules:
                    - alert: ServiceDown
                      expr: up{job="service-{{number}}"} == 0
                      for: 5m
                      labels:
                        severity: critical
            """;
}
