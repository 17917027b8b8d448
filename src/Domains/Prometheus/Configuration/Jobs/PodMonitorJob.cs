namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

/// <summary>Renders one job for each endpoint of a PodMonitor. Each job scrapes the selected pods.</summary>
internal static class PodMonitorJob
{
    public static IEnumerable<ConfigNode> Render(RenderingContext context, MonitorObject monitor) =>
        monitor.Spec["podMetricsEndpoints"].Items.Select((endpoint, index) => RenderEndpoint(context, monitor, endpoint, index));

    private static ConfigMapping RenderEndpoint(RenderingContext context, MonitorObject monitor, SpecNode endpoint, int index)
    {
        var spec = monitor.Spec;
        var namespaceName = monitor.Namespace;
        var scrapeClass = ScrapeClasses.FindForMonitor(context, spec);
        context.CurrentJobName = $"podMonitor/{namespaceName}/{monitor.Name}/{index}";
        var job = new ConfigMapping { { "job_name", context.CurrentJobName } };
        job.AddHonorLabels(context, endpoint["honorLabels"]);
        job.AddHonorTimestamps(context, endpoint["honorTimestamps"].Boolean);
        job.Copy(context, VersionGates.TrackTimestampsStaleness, endpoint["trackTimestampsStaleness"]);
        var discovery = KubernetesDiscovery.Render(context, "pod", namespaceName, spec["namespaceSelector"]);
        discovery.AddAttachedMetadata(context, VersionGates.Discovery.AttachMetadataToPods, spec, scrapeClass);
        discovery.AddSelectors(context, spec, "pod");
        job.Add("kubernetes_sd_configs", new ConfigSequence { discovery });
        EndpointSettings.AddRequestSettings(job, endpoint);
        job.Copy(context, VersionGates.FollowRedirects, endpoint["followRedirects"]);
        job.Copy(context, VersionGates.EnableHttp2, endpoint["enableHttp2"]);
        TlsSettings.ResolveForJobUnlessBlank(endpoint["tlsConfig"], scrapeClass).AddTo(job, context, namespaceName);
        job.AddBearerToken(context, namespaceName, endpoint["bearerTokenSecret"]);
        job.AddBasicAuth(context, namespaceName, endpoint["basicAuth"]);
        job.AddOAuth2(context, namespaceName, endpoint["oauth2"]);
        job.AddProxy(context, namespaceName, endpoint);
        job.AddJobAuthorization(context, namespaceName, endpoint["authorization"], scrapeClass);
        job.Add("relabel_configs", RenderRelabelings(context, monitor, endpoint, scrapeClass));
        EndpointSettings.AddLimitsHistogramsAndProtocols(job, context, spec, scrapeClass);
        job.AddMetricRelabeling(context, monitor, MonitorKind.PodMonitor, endpoint["metricRelabelings"], scrapeClass);
        return job;
    }

    private static ConfigSequence RenderRelabelings(
        RenderingContext context,
        MonitorObject monitor,
        SpecNode endpoint,
        SpecNode scrapeClass
    )
    {
        var spec = monitor.Spec;
        var rules = new ConfigSequence { Relabeling.SaveJobName };
        var dropsTerminatedPods = endpoint["filterRunning"].Boolean ?? true;
        if (dropsTerminatedPods)
        {
            rules.Add(Relabeling.DropTerminatedPods);
        }

        if (!ObjectSelection.IsServerSide(spec))
        {
            rules.AddRange(ObjectSelection.ToRelabelings("pod", spec["selector"]));
        }

        rules.AddRange(RenderPortFilter(endpoint));
        rules.Add(Relabeling.CopyLabel("namespace", "__meta_kubernetes_namespace"));
        rules.Add(Relabeling.CopyLabel("container", "__meta_kubernetes_pod_container_name"));
        rules.Add(Relabeling.CopyLabel("pod", "__meta_kubernetes_pod_name"));
        rules.AddRange(Relabeling.CopyLabels("pod", spec["podTargetLabels"].Texts.Concat(context.Spec["podTargetLabels"].Texts)));
        rules.Add(Relabeling.SetLabel("job", $"{monitor.Namespace}/{monitor.Name}"));
        if (spec["jobLabel"].NonEmptyText is { } jobLabel)
        {
            rules.Add(Relabeling.CopyIfSet("job", $"__meta_kubernetes_pod_label_{Relabeling.ToLabelName(jobLabel)}"));
        }

        rules.AddRange(EndpointSettings.RenderEndpointLabel(endpoint));
        rules.AddRange(Relabeling.FromManifest(scrapeClass["relabelings"]));
        var userRules = Relabeling.FromManifest(endpoint["relabelings"]);
        rules.AddRange(Relabeling.AppendEnforcedNamespaceRule(context, monitor, MonitorKind.PodMonitor, userRules));
        if (!context.Input.RunsOnEachNode)
        {
            rules.AddShardingByZone(context);
        }

        return rules;
    }

    private static IEnumerable<ConfigNode> RenderPortFilter(SpecNode endpoint)
    {
        if (endpoint["port"].NonEmptyText is not null)
        {
            return EndpointSettings.RenderPortFilter(endpoint["port"]);
        }

        var portNumber = endpoint["portNumber"].WholeNumber ?? 0;
        var port = portNumber == 0 ? endpoint["targetPort"] : endpoint["portNumber"];
        return EndpointSettings.RenderPortFilter(port);
    }
}
