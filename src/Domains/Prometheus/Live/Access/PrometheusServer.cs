using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

internal static class PrometheusServer
{
    public static readonly ServingContainer Container = new("prometheus", PrometheusNames.WebPort);

    /// <summary>Describes a Prometheus that listens only on the pod's loopback interface.</summary>
    public static readonly LocalServer Local = new(PrometheusNames.WebPort);

    /// <summary>The folder of the web configuration and the files that it refers to. prometheus-operator uses the same path.</summary>
    public const string WebFolder = "/etc/prometheus/web_config";

    /// <summary>Renders the web configuration file. Returns null if the manifest has no settings that require the file.</summary>
    public static PodFile? RenderWebConfig(SpecNode spec) => WebConfiguration.Render(spec, WebFolder);
}
