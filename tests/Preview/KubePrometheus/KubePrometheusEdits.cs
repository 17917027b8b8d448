using static GitOpsOperator.Preview.Tests.Installations.ManifestEdit;
using static GitOpsOperator.Preview.Tests.KubePrometheus.KubePrometheusStack;

namespace GitOpsOperator.Preview.Tests.KubePrometheus;

/// <param name="Alerts">The alerts that the plan must name.</param>
/// <param name="OtherAlerts">A pattern for further alerts that it may name, such as those whose metrics have no series in the test.</param>
internal sealed record HarmfulEdit(ManifestEdit Edit, string[] Alerts, string OtherAlerts = "");

/// <summary>Edits that a team makes to kube-prometheus, most of them to store fewer series.</summary>
internal static class KubePrometheusEdits
{
    private const string Node = "ServiceMonitor monitoring/node-exporter";
    private const string State = "ServiceMonitor monitoring/kube-state-metrics";
    private const string Kubelet = "ServiceMonitor monitoring/kubelet";

    public static ManifestEdit[] Harmless { get; } =
    [
        Set(Node, "spec/endpoints/0/metricRelabelings", $"[{Drop("go_.*")}]"),
        Set(Node, "spec/endpoints/0/interval", "30s"),
        Set(Node, "spec/endpoints/0/relabelings/-", "{sourceLabels: [__meta_kubernetes_pod_ip], targetLabel: address}"),
        // The job is then named after the Service, which has the same name.
        Remove(Node, "spec/jobLabel"),
        Set(State, "spec/endpoints/0/metricRelabelings/-", Drop("kube_(secret|configmap)_.*")),
        Set(State, "spec/sampleLimit", "100000"),
        Set(Kubelet, "spec/endpoints/1/metricRelabelings/-", Drop("container_fs_.*")),
        Set("ServiceMonitor monitoring/prometheus-k8s", "spec/endpoints/0/metricRelabelings", $"[{Drop("prometheus_http_.*")}]"),
        Set(Prometheus, "spec/externalLabels", "{region: eu}"),
        Set("PrometheusRule monitoring/node-exporter-rules", "spec/groups/0/rules/0/labels/team", "platform"),
    ];

    public static HarmfulEdit[] Harmful { get; } =
    [
        new(
            Set(Node, "spec/endpoints/0/metricRelabelings", $"[{Drop("node_filesystem_.*")}]"),
            [
                "NodeFilesystemSpaceFillingUp",
                "NodeFilesystemAlmostOutOfSpace",
                "NodeFilesystemFilesFillingUp",
                "NodeFilesystemAlmostOutOfFiles",
            ]
        ),
        new(
            Set(Node, "spec/endpoints/0/interval", "3m"),
            ["NodeCPUHighUsage", "NodeNetworkReceiveErrs", "NodeNetworkTransmitErrs"],
            "Node.*"
        ),
        new(Set(Node, "spec/jobLabel", "app.kubernetes.io/component"), ["NodeMemoryHighUtilization", "NodeFileDescriptorLimit"], "Node.*"),
        new(
            Set(State, "spec/endpoints/0/metricRelabelings/-", Drop("kube_pod_container_status_.*")),
            ["KubePodCrashLooping", "KubeContainerWaiting"]
        ),
        new(Remove(Kubelet, "spec/endpoints/0/relabelings"), ["KubePersistentVolumeFillingUp", "KubeletInstanceUnreachable"], "Kube.*"),
        new(Set(Kubelet, "spec/endpoints/0/metricRelabelings/-", Drop("kubelet_pleg_.*")), ["KubeletPlegDurationHigh"]),
        new(Set(Kubelet, "spec/endpoints/1/metricRelabelings/-", Drop("container_cpu_cfs_.*")), ["CPUThrottlingHigh"]),
        new(
            Set("ServiceMonitor monitoring/alertmanager-main", "spec/selector/matchLabels/release", "stack"),
            ["AlertmanagerFailedReload", "AlertmanagerConfigInconsistent", "AlertmanagerClusterDown"],
            "Alertmanager.*|TargetDown"
        ),
        new(
            Set(
                Prometheus,
                "spec/ruleSelector",
                "{matchExpressions: [{key: app.kubernetes.io/name, operator: NotIn, values: [prometheus]}]}"
            ),
            ["PrometheusBadConfig", "PrometheusNotConnectedToAlertmanagers"],
            "Prometheus.*"
        ),
        new(
            Set(Prometheus, "spec/alerting/alertmanagers/0/alertRelabelings", "[{action: drop, sourceLabels: [severity], regex: none}]"),
            ["Watchdog"],
            "InfoInhibitor"
        ),
    ];

    private static string Drop(string metrics) => $"{{action: drop, sourceLabels: [__name__], regex: '{metrics}'}}";
}
