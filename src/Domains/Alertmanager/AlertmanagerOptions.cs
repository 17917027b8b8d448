using GitOpsOperator.Monitoring.Checking;

namespace GitOpsOperator.Domains.Alertmanager;

/// <summary>The operator's settings for managing Alertmanager.</summary>
public sealed class AlertmanagerOptions
{
    internal const string EnabledVariable = "GITOPS_OPERATOR_ALERTMANAGER";

    /// <summary>
    /// Whether the operator manages Alertmanager and AlertmanagerConfig manifests. This requires the permissions in the Kustomize component
    /// deploy/alertmanager, because configurations are stored in Secrets. The component also enables this option by default, by setting the
    /// environment variable <c>GITOPS_OPERATOR_ALERTMANAGER</c> to <c>true</c>.
    /// </summary>
    public bool Enabled { get; set; } = Environment.GetEnvironmentVariable(EnabledVariable) == "true";

    /// <summary>
    /// The directory that contains <c>VERSION/amtool</c>. The operator uses amtool to validate a configuration before publishing it.
    /// </summary>
    public string Amtool { get; set; } = "/usr/local/lib/amtool";

    /// <summary>The program that a command uses instead of <see cref="Amtool"/>. Always null in a running operator.</summary>
    internal StandaloneTool? AmtoolOnPath { get; set; }

    /// <summary>
    /// Whether an Alertmanager can also select AlertmanagerConfigs that exist only in the Kubernetes cluster and not in Git, such as
    /// resources installed by Helm charts.
    /// </summary>
    public bool ObjectsFromCluster { get; set; }
}
