namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

/// <summary>Renders one job for each endpoint of a ServiceMonitor. Each job scrapes the addresses of the selected Services.</summary>
internal static class ServiceMonitorJob
{
    public static IEnumerable<ConfigNode> Render(RenderingContext context, MonitorObject monitor) =>
        monitor.Spec["endpoints"].Items.Select((endpoint, index) => RenderEndpoint(context, monitor, endpoint, index));

    private static ConfigMapping RenderEndpoint(RenderingContext context, MonitorObject monitor, SpecNode endpoint, int index)
    {
        var spec = monitor.Spec;
        var namespaceName = monitor.Namespace;
        var scrapeClass = ScrapeClasses.FindForMonitor(context, spec);
        var role = KubernetesDiscovery.GetEndpointRole(context, spec["serviceDiscoveryRole"]);
        context.CurrentJobName = $"serviceMonitor/{namespaceName}/{monitor.Name}/{index}";
        var job = new ConfigMapping { { "job_name", context.CurrentJobName } };
        job.AddHonorLabels(context, endpoint["honorLabels"]);
        job.AddHonorTimestamps(context, endpoint["honorTimestamps"].Boolean);
        job.Copy(context, VersionGates.TrackTimestampsStaleness, endpoint["trackTimestampsStaleness"]);
        var discovery = KubernetesDiscovery.Render(context, role, namespaceName, spec["namespaceSelector"]);
        discovery.AddAttachedMetadata(context, VersionGates.Discovery.AttachMetadataToEndpoints, spec, scrapeClass);
        discovery.AddSelectors(context, spec, role, "service");
        job.Add("kubernetes_sd_configs", new ConfigSequence { discovery });
        EndpointSettings.AddRequestSettings(job, endpoint);
        job.Copy(context, VersionGates.FollowRedirects, endpoint["followRedirects"]);
        job.Copy(context, VersionGates.EnableHttp2, endpoint["enableHttp2"]);
        job.AddProxy(context, namespaceName, endpoint);
        job.AddOAuth2(context, namespaceName, endpoint["oauth2"]);
        TlsSettings.ResolveForJob(endpoint["tlsConfig"], scrapeClass).AddTo(job, context, namespaceName);
        job.CopyNonEmpty("bearer_token_file", endpoint["bearerTokenFile"]);
        job.AddBearerToken(context, namespaceName, endpoint["bearerTokenSecret"]);
        job.AddBasicAuth(context, namespaceName, endpoint["basicAuth"]);
        job.AddJobAuthorization(context, namespaceName, endpoint["authorization"], scrapeClass);
        job.Add("relabel_configs", RenderRelabelings(context, monitor, endpoint, role, scrapeClass));
        EndpointSettings.AddLimitsHistogramsAndProtocols(job, context, spec, scrapeClass);
        job.AddMetricRelabeling(context, monitor, MonitorKind.ServiceMonitor, endpoint["metricRelabelings"], scrapeClass);
        return job;
    }

    private static ConfigSequence RenderRelabelings(
        RenderingContext context,
        MonitorObject monitor,
        SpecNode endpoint,
        string role,
        SpecNode scrapeClass
    )
    {
        var spec = monitor.Spec;
        var rules = new ConfigSequence { Relabeling.SaveJobName };
        if (!ObjectSelection.IsServerSide(spec))
        {
            rules.AddRange(ObjectSelection.ToRelabelings("service", spec["selector"]));
        }

        var labelPrefix = KubernetesDiscovery.GetEndpointLabelPrefix(role);
        if (endpoint["port"].NonEmptyText is { } portName)
        {
            rules.Add(Relabeling.KeepMatching($"{labelPrefix}_port_name", portName));
        }
        else
        {
            rules.AddRange(EndpointSettings.RenderPortFilter(endpoint["targetPort"]));
        }

        rules.Add(CreateTargetNameRule(labelPrefix, "Node", "node"));
        rules.Add(CreateTargetNameRule(labelPrefix, "Pod", "pod"));
        rules.Add(Relabeling.CopyLabel("namespace", "__meta_kubernetes_namespace"));
        rules.Add(Relabeling.CopyLabel("service", "__meta_kubernetes_service_name"));
        rules.Add(Relabeling.CopyLabel("pod", "__meta_kubernetes_pod_name"));
        rules.Add(Relabeling.CopyLabel("container", "__meta_kubernetes_pod_container_name"));
        var dropsTerminatedPods = endpoint["filterRunning"].Boolean ?? true;
        if (dropsTerminatedPods)
        {
            rules.Add(Relabeling.DropTerminatedPods);
        }

        rules.AddRange(Relabeling.CopyLabels("service", spec["targetLabels"].Texts));
        rules.AddRange(Relabeling.CopyLabels("pod", spec["podTargetLabels"].Texts.Concat(context.Spec["podTargetLabels"].Texts)));

        // Use the Service name as the default job label even if jobLabel is set. A target may lack the label that jobLabel refers to.
        rules.Add(
            new ConfigMapping
            {
                { "source_labels", Relabeling.ToLabelList("__meta_kubernetes_service_name") },
                { "target_label", "job" },
                { "replacement", "${1}" },
            }
        );
        if (spec["jobLabel"].NonEmptyText is { } jobLabel)
        {
            rules.Add(Relabeling.CopyIfSet("job", $"__meta_kubernetes_service_label_{Relabeling.ToLabelName(jobLabel)}"));
        }

        rules.AddRange(EndpointSettings.RenderEndpointLabel(endpoint));
        rules.AddRange(Relabeling.FromManifest(scrapeClass["relabelings"]));
        var userRules = Relabeling.FromManifest(endpoint["relabelings"]);
        rules.AddRange(Relabeling.AppendEnforcedNamespaceRule(context, monitor, MonitorKind.ServiceMonitor, userRules));
        rules.AddShardingByZone(context);
        return rules;
    }

    private static ConfigMapping CreateTargetNameRule(string labelPrefix, string kind, string targetLabel) =>
        new()
        {
            { "source_labels", Relabeling.ToLabelList($"{labelPrefix}_address_target_kind", $"{labelPrefix}_address_target_name") },
            { "separator", ";" },
            { "regex", $"{kind};(.*)" },
            { "replacement", "${1}" },
            { "target_label", targetLabel },
        };
}
