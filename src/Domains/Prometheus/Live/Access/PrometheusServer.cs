using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>How a Prometheus serves.</summary>
internal static class PrometheusServer
{
    public static readonly ServingContainer Container = new("prometheus", PrometheusNames.WebPort);

    /// <summary>One that answers inside its pod alone.</summary>
    public static readonly LocalServer Local = new(PrometheusNames.WebPort);

    /// <summary>The folder of the web server's configuration and the files that it names, the same as prometheus-operator's.</summary>
    public const string WebFolder = "/etc/prometheus/web_config";

    /// <summary>Null where the document says nothing of it.</summary>
    public static PodFile? Web(SpecNode spec) => WebConfiguration.Render(spec, WebFolder);
}
