namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

internal static class EndpointSettings
{
    public static void AddRequestSettings(ConfigMapping job, SpecNode endpoint)
    {
        job.CopyNonEmpty("scrape_interval", endpoint["interval"]);
        job.CopyNonEmpty("scrape_timeout", endpoint["scrapeTimeout"]);
        job.CopyNonEmpty("metrics_path", endpoint["path"]);
        job.Copy("params", endpoint["params"]);
        job.CopyAsLowercase("scheme", endpoint["scheme"]);
    }

    public static void AddLimitsHistogramsAndProtocols(
        ConfigMapping job,
        RenderingContext context,
        SpecNode monitorSpec,
        SpecNode scrapeClass
    )
    {
        job.AddLimits(context, monitorSpec);
        job.AddNativeHistograms(context, monitorSpec);
        job.AddProtocols(context, monitorSpec, scrapeClass);
        job.AddBodySizeLimit(context, monitorSpec["bodySizeLimit"]);
    }

    public static IEnumerable<ConfigNode> RenderPortFilter(SpecNode port)
    {
        if (port.NonEmptyText is { } portName)
        {
            yield return Relabeling.KeepMatching("__meta_kubernetes_pod_container_port_name", portName);
        }
        else if (port.WholeNumber is { } portNumber && portNumber != 0)
        {
            yield return Relabeling.KeepMatching("__meta_kubernetes_pod_container_port_number", portNumber);
        }
    }

    /// <summary>
    /// Returns a relabeling rule that sets the <c>endpoint</c> label, which distinguishes the endpoints of one Service or pod.
    /// </summary>
    public static IEnumerable<ConfigNode> RenderEndpointLabel(SpecNode endpoint)
    {
        var portNameOrNumber = endpoint["port"].NonEmptyText ?? endpoint["targetPort"].ScalarText;
        if (!string.IsNullOrEmpty(portNameOrNumber))
        {
            yield return Relabeling.SetLabel("endpoint", portNameOrNumber);
        }
    }
}
