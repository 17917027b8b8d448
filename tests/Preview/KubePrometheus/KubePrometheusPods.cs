namespace GitOpsOperator.Preview.Tests.KubePrometheus;

/// <summary>The targets of kube-prometheus besides its own servers: a real node-exporter, and samples of the other exporters.</summary>
internal static class KubePrometheusPods
{
    private const string ExporterLabels = "app.kubernetes.io/component=exporter,app.kubernetes.io/part-of=kube-prometheus";

    private const string StateMetrics = """
        kube_node_info{node="worker"} 1
        kube_node_spec_unschedulable{node="worker"} 0
        kube_node_status_condition{node="worker",condition="Ready",status="true"} 1
        kube_pod_info{namespace="shop",pod="web",node="worker"} 1
        kube_pod_status_phase{namespace="shop",pod="web",phase="Running"} 1
        kube_pod_container_status_waiting_reason{namespace="shop",pod="web",container="app",reason="CrashLoopBackOff"} 1
        kube_pod_container_status_waiting_reason{namespace="shop",pod="web",container="proxy",reason="ErrImagePull"} 1
        kube_deployment_metadata_generation{namespace="shop",deployment="web"} 4
        kube_deployment_status_observed_generation{namespace="shop",deployment="web"} 4
        kube_configmap_info{namespace="shop",configmap="web"} 1
        kube_secret_info{namespace="shop",secret="web"} 1
        """;

    private const string Kubelet = """
        kubelet_node_name{node="worker"} 1
        kubelet_running_pods 12
        kubelet_volume_stats_available_bytes{namespace="shop",persistentvolumeclaim="data"} 600
        kubelet_volume_stats_capacity_bytes{namespace="shop",persistentvolumeclaim="data"} 1000
        kubelet_volume_stats_used_bytes{namespace="shop",persistentvolumeclaim="data"} 400
        kubelet_pleg_relist_duration_seconds_bucket{le="0.1"} COUNTER
        kubelet_pleg_relist_duration_seconds_bucket{le="+Inf"} COUNTER
        """;

    private const string Containers = """
        container_cpu_cfs_periods_total{namespace="shop",pod="web",container="app",image="web"} COUNTER
        container_cpu_cfs_throttled_periods_total{namespace="shop",pod="web",container="app",image="web"} 0
        container_fs_inodes_free{namespace="shop",pod="web",container="app",image="web"} 900
        """;

    public static string WebhookUrl => $"http://{FakePod.GetAddress(1)}:9000";

    /// <param name="readNodeMetrics">Queries node-exporter. The fake pod adds TLS, like the proxy that kube-prometheus deploys.</param>
    public static FakePod[] List(Func<Task<string>> readNodeMetrics) =>
        [
            new("monitoring", "webhook", 1, "app=webhook", new FakePort("http", 9000, _ => Task.FromResult<string?>(""))),
            new(
                "monitoring",
                "node-exporter",
                2,
                $"app.kubernetes.io/name=node-exporter,{ExporterLabels}",
                new FakePort("https", 9100, async _ => await readNodeMetrics())
            ),
            new(
                "monitoring",
                "kube-state-metrics",
                3,
                $"app.kubernetes.io/name=kube-state-metrics,{ExporterLabels}",
                FakePort.ForMetrics("https-main", 8443, () => StateMetrics),
                FakePort.ForMetrics("https-self", 9443, () => "kube_state_metrics_total_shards 1")
            ),
            new(
                "kube-system",
                "kubelet",
                4,
                "app=kubelet",
                new FakePort("https-metrics", 10250, request => ReadKubeletAsync(request.Path))
            ),
        ];

    private static Task<string?> ReadKubeletAsync(string path)
    {
        var metrics = path switch
        {
            "/metrics" => Kubelet,
            "/metrics/cadvisor" => Containers,
            _ => "",
        };
        var seconds = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        return Task.FromResult<string?>(metrics.Replace("COUNTER", $"{seconds}", StringComparison.Ordinal));
    }
}
