using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Live.Access;

/// <summary>How an Alertmanager serves.</summary>
internal static class AlertmanagerServer
{
    public static readonly ServingContainer Container = new("alertmanager", AlertmanagerNames.WebPort);

    /// <summary>One that answers inside its pod alone.</summary>
    public static readonly LocalServer Local = new(AlertmanagerNames.WebPort);

    /// <summary>Null where the document says nothing of it. The folder is prometheus-operator's.</summary>
    public static PodFile? Web(SpecNode spec) => WebConfiguration.Render(spec, "/etc/alertmanager/web_config");
}
