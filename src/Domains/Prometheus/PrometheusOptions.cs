using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Domains.Prometheus;

/// <summary>What the management of Prometheus needs from outside git.</summary>
public sealed class PrometheusOptions
{
    internal const string EnabledVariable = "GITOPS_OPERATOR_PROMETHEUS";

    /// <summary>
    /// Whether documents of <c>monitoring.coreos.com</c> are taken. It needs the rights in deploy/prometheus, since configurations lie in
    /// Secrets. That component sets the environment variable <c>GITOPS_OPERATOR_PROMETHEUS</c> to <c>true</c>, which is the default then.
    /// </summary>
    public bool Enabled { get; set; } = Environment.GetEnvironmentVariable(EnabledVariable) == "true";

    /// <summary>Folder with <c>VERSION/promtool</c>, which reads rules and configurations before a Prometheus gets them.</summary>
    public string Promtool { get; set; } = "/usr/local/lib/promtool";

    /// <summary>
    /// Whether a Prometheus selects also from the monitors and rules that the cluster itself has, such as those that charts install, beside
    /// those of git. The annotation <c>gitops-operator.dev/objects-from: Git</c> on a Prometheus takes it out of this.
    /// </summary>
    public bool ObjectsFromCluster { get; set; }

    /// <summary>
    /// A Service that is kept with the addresses of all kubelets, as <c>NAMESPACE/NAME</c>: what prometheus-operator does with
    /// <c>--kubelet-service</c>, and what the monitor of kube-prometheus selects as <c>kube-system/kubelet</c>. It needs the rights in
    /// deploy/prometheus/kubelet.yaml. Default: there is none.
    /// </summary>
    public string KubeletService { get; set; } = "";

    /// <summary>Null where there is none.</summary>
    internal ObjectKey? KubeletServiceKey =>
        KubeletService.Split('/') is [{ Length: > 0 } space, { Length: > 0 } name] ? new(space, name) : null;

    internal IEnumerable<string> Errors()
    {
        if (KubeletService.Length > 0 && KubeletServiceKey is null)
        {
            return [$"kubeletService: '{KubeletService}' is no namespace and name; write for example kube-system/kubelet"];
        }

        return KubeletService.Length > 0 && !Enabled ? ["kubeletService: nothing keeps it while prometheus.enabled is false"] : [];
    }
}
