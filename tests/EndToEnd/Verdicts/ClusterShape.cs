namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>The settings of a cluster that quotas and admission depend on. Each request is half of its limit.</summary>
/// <param name="Kind">The kind in lowercase, or <c>etcd</c> or <c>agent</c>.</param>
/// <param name="Memory">The memory limit in MiB.</param>
/// <param name="Volume">The size of each volume in GiB.</param>
internal sealed record ClusterShape(string Kind, int Size, int Memory, int Volume)
{
    public const int DefaultCpu = 400;

    /// <summary>The CPU limit in millicores, or null for the default of the LimitRange.</summary>
    public int? Cpu { get; init; }

    public string StorageClass { get; init; } = "expandable";

    /// <summary>The value of a pod label that the admission policy checks.</summary>
    public string Tier { get; init; } = "standard";

    public bool HasNodePort { get; init; }

    public string StatusFileName =>
        Kind switch
        {
            "etcd" => "main.yaml",
            "agent" => "prometheusagent-main.yaml",
            _ => $"{Kind}-main.yaml",
        };

    /// <summary>Computes the quota usage in base units, without using the operator's code.</summary>
    public Dictionary<string, decimal> ComputeUsage() =>
        new()
        {
            ["pods"] = Size,
            ["limits.cpu"] = Size * (Cpu ?? DefaultCpu) / 1000m,
            ["requests.cpu"] = Size * (Cpu ?? DefaultCpu) / 2000m,
            ["limits.memory"] = Size * Memory * (1L << 20),
            ["requests.memory"] = Size * Memory * (1L << 19),
            ["persistentvolumeclaims"] = Size,
            ["requests.storage"] = Size * Volume * (1L << 30),
            [$"{StorageClass}.storageclass.storage.k8s.io/persistentvolumeclaims"] = Size,
            ["services.nodeports"] = HasNodePort ? 1 : 0,
        };

    public string WriteManifest(string namespaceName)
    {
        const string Monitors = "serviceMonitorSelector: {}";
        const string RemoteWrite = "remoteWrite: [{url: 'http://127.0.0.1:9201/write'}]";
        var service = HasNodePort ? "clientService: {type: NodePort}" : "";
        var (group, kind, fields) = Kind switch
        {
            "etcd" => ("gitops-operator.dev/v1alpha1", "EtcdCluster", ListStoreFields(Binaries.Etcd(Binaries.Newer), service)),
            "valkey" => ("gitops-operator.dev/v1alpha1", "Valkey", ListStoreFields("9.1.0")),
            "prometheus" => ("monitoring.coreos.com/v1", "Prometheus", ListServerFields("prometheus", Monitors)),
            "agent" => ("monitoring.coreos.com/v1alpha1", "PrometheusAgent", ListServerFields("prometheus", Monitors, RemoteWrite)),
            _ => ("monitoring.coreos.com/v1", "Alertmanager", ListServerFields("alertmanager")),
        };
        return $$"""
            apiVersion: {{group}}
            kind: {{kind}}
            metadata: {name: main, namespace: {{namespaceName}} }
            spec:
              resources:
                requests: {memory: {{Memory / 2}}Mi{{(Cpu is null ? "" : $", cpu: {Cpu / 2}m")}} }
                limits: {memory: {{Memory}}Mi{{(Cpu is null ? "" : $", cpu: {Cpu}m")}} }
              {{string.Join("\n  ", fields)}}
            """;
    }

    private string[] ListStoreFields(string version, params string[] more) =>
        [
            $"version: {version}",
            $"size: {Size}",
            $$"""podLabels: {tier: {{Tier}} }""",
            $$"""storage: {size: {{Volume}}Gi, storageClassName: {{StorageClass}} }""",
            .. more,
        ];

    private string[] ListServerFields(string program, params string[] more) =>
        [
            $"version: v{Binaries.FindLatest(program)}",
            $"replicas: {Size}",
            $$"""podMetadata: {labels: {tier: {{Tier}} } }""",
            "storage:",
            "  volumeClaimTemplate:",
            $$"""    spec: {storageClassName: {{StorageClass}}, resources: {requests: {storage: {{Volume}}Gi} } }""",
            .. more,
        ];
}
