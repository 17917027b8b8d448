using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Monitoring.Checking;

namespace GitOpsOperator.Domains.Prometheus;

/// <summary>The operator settings for managing Prometheus.</summary>
public sealed class PrometheusOptions
{
    internal const string EnabledVariable = "GITOPS_OPERATOR_PROMETHEUS";

    /// <summary>
    /// Whether the operator manages <c>monitoring.coreos.com</c> manifests. This requires the permissions in the Kustomize component
    /// deploy/prometheus, because configurations are stored in Secrets. The component also enables this option by default, by setting the
    /// environment variable <c>GITOPS_OPERATOR_PROMETHEUS</c> to <c>true</c>.
    /// </summary>
    public bool Enabled { get; set; } = Environment.GetEnvironmentVariable(EnabledVariable) == "true";

    /// <summary>
    /// The folder that contains <c>VERSION/promtool</c>. The operator uses promtool to validate rules and configurations before it applies
    /// them.
    /// </summary>
    public string Promtool { get; set; } = "/usr/local/lib/promtool";

    /// <summary>The program that a command uses instead of <see cref="Promtool"/>. Always null in a running operator.</summary>
    internal StandaloneTool? PromtoolOnPath { get; set; }

    /// <summary>
    /// Whether a Prometheus also selects monitors and rules from the Kubernetes cluster, such as those that Helm charts install. To
    /// restrict one Prometheus to Git, annotate it with <c>gitops-operator.dev/objects-from: Git</c>.
    /// </summary>
    public bool ObjectsFromCluster { get; set; }

    /// <summary>
    /// The Service in which the operator maintains the addresses of all kubelets, as <c>NAMESPACE/NAME</c>. It is the equivalent of
    /// prometheus-operator's <c>--kubelet-service</c> flag. kube-prometheus expects <c>kube-system/kubelet</c>. This requires the
    /// permissions in deploy/prometheus/kubelet.yaml. By default, no Service is maintained.
    /// </summary>
    public string KubeletService { get; set; } = "";

    /// <summary>The parsed name of the kubelet Service, or null if the setting is empty or invalid.</summary>
    internal ObjectKey? KubeletServiceKey =>
        KubeletService.Split('/') is [{ Length: > 0 } namespaceName, { Length: > 0 } name] ? new(namespaceName, name) : null;

    internal IEnumerable<string> ListErrors()
    {
        if (KubeletService.Length == 0)
        {
            return [];
        }

        if (KubeletServiceKey is null)
        {
            return [$"kubeletService: invalid value '{KubeletService}'. Use the format NAMESPACE/NAME, such as kube-system/kubelet"];
        }

        return Enabled ? [] : ["kubeletService: this setting requires prometheus.enabled: true"];
    }
}
