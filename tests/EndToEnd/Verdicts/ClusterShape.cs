namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>The settings of a cluster that quotas and admission depend on. Each request is half of its limit.</summary>
/// <param name="Kind">The kind in lowercase, or <c>etcd</c> or <c>agent</c>.</param>
/// <param name="Memory">The memory limit in MiB.</param>
/// <param name="Volume">The size of each volume in GiB.</param>
internal sealed record ClusterShape(string Kind, int Size, int Memory, int Volume)
{
    public const int DefaultCpu = 400;

    public string Name { get; init; } = "main";

    public int Shards { get; init; } = 1;

    /// <summary>The CPU limit in millicores, or null for the default of the LimitRange.</summary>
    public int? Cpu { get; init; }

    public string StorageClass { get; init; } = "expandable";

    /// <summary>The value of a pod label that the admission policy checks.</summary>
    public string Tier { get; init; } = "standard";

    public bool HasNodePort { get; init; }

    public bool RequiresOwnNodes { get; init; }

    /// <summary>Whether a Prometheus sends alerts to the Alertmanagers of its namespace.</summary>
    public bool SendsAlerts { get; init; }

    public string? Approval { get; init; }

    public string? Tombstone { get; init; }

    public bool StoresKeys => Kind is "etcd" or "valkey";

    public string StatusFileName => Kind == "etcd" ? $"{Name}.yaml" : $"{Domain}-{Name}.yaml";

    private string Domain => Kind == "agent" ? "prometheusagent" : Kind;

    private int PodCount => Size * Shards;

    /// <summary>Returns the name by which plans and comments refer to the cluster.</summary>
    public string GetKey(string namespaceName) => $"{Domain}/{namespaceName}/{Name}";

    /// <summary>Computes the quota usage in base units, without using the operator's code.</summary>
    public Dictionary<string, decimal> ComputeUsage() =>
        new()
        {
            ["pods"] = PodCount,
            ["limits.cpu"] = PodCount * (Cpu ?? DefaultCpu) / 1000m,
            ["requests.cpu"] = PodCount * (Cpu ?? DefaultCpu) / 2000m,
            ["limits.memory"] = PodCount * Memory * (1L << 20),
            ["requests.memory"] = PodCount * Memory * (1L << 19),
            ["persistentvolumeclaims"] = PodCount,
            ["requests.storage"] = PodCount * Volume * (1L << 30),
            [$"{StorageClass}.storageclass.storage.k8s.io/persistentvolumeclaims"] = PodCount,
            ["services.nodeports"] = HasNodePort ? 1 : 0,
        };

    public string WriteManifest(string namespaceName)
    {
        const string Monitors = "serviceMonitorSelector: {}";
        const string RemoteWrite = "remoteWrite: [{url: 'http://127.0.0.1:9201/write'}]";
        var service = HasNodePort ? "clientService: {type: NodePort}" : "";
        var alerting = SendsAlerts ? "alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}" : "";
        var shards = Shards > 1 ? $"shards: {Shards}" : "";
        var (group, kind, fields) = Kind switch
        {
            "etcd" => ("gitops-operator.dev/v1alpha1", "EtcdCluster", ListStoreFields(Binaries.Etcd(Binaries.Newer), service)),
            "valkey" => ("gitops-operator.dev/v1alpha1", "Valkey", ListStoreFields("9.1.0")),
            "prometheus" => ("monitoring.coreos.com/v1", "Prometheus", ListServerFields("prometheus", Monitors, alerting, shards)),
            "agent" => ("monitoring.coreos.com/v1alpha1", "PrometheusAgent", ListServerFields("prometheus", Monitors, RemoteWrite)),
            _ => ("monitoring.coreos.com/v1", "Alertmanager", ListServerFields("alertmanager")),
        };
        return $$"""
            apiVersion: {{group}}
            kind: {{kind}}
            metadata: {name: {{Name}}, namespace: {{namespaceName}}, annotations: { {{WriteAnnotation(namespaceName)}} } }
            spec:
              resources:
                requests: {memory: {{Memory / 2}}Mi{{(Cpu is null ? "" : $", cpu: {Cpu / 2}m")}} }
                limits: {memory: {{Memory}}Mi{{(Cpu is null ? "" : $", cpu: {Cpu}m")}} }
              {{string.Join("\n  ", fields)}}
              {{(RequiresOwnNodes ? WriteAntiAffinity() : "")}}
              {{(Tombstone is null ? "" : "deletionPolicy: Delete")}}
            """;
    }

    private string WriteAnnotation(string namespaceName) =>
        (Approval, Tombstone) switch
        {
            (not null, _) => $"gitops-operator.dev/approve: '{Approval}'",
            (_, not null) => $"gitops-operator.dev/tombstone: '{Tombstone}'",
            _ when HasNodePort =>
                $"gitops-operator.dev/approve: '{PublicationApproval.Compute(new(Kind, namespaceName, Name), "NodePort")}'",
            _ => "",
        };

    private string WriteAntiAffinity() =>
        "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
        + $$"""[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {tier: {{Tier}} } } }] } }""";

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
