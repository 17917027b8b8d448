namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

/// <summary>Renders the job of a Probe. Prometheus scrapes the prober and passes the target as a URL parameter.</summary>
internal static class ProbeJob
{
    private const string TargetParameterLabel = "__param_target";

    public static ConfigMapping Render(RenderingContext context, MonitorObject probe)
    {
        var spec = probe.Spec;
        var namespaceName = probe.Namespace;
        var prober = spec["prober"];
        var scrapeClass = ScrapeClasses.FindForMonitor(context, spec);
        context.CurrentJobName = $"probe/{namespaceName}/{probe.Name}";
        var job = new ConfigMapping { { "job_name", context.CurrentJobName } };
        job.AddHonorTimestamps(context, honorTimestamps: true);
        job.Add("metrics_path", prober["path"].Text ?? "");
        job.CopyNonEmpty("scrape_interval", spec["interval"]);
        job.CopyNonEmpty("scrape_timeout", spec["scrapeTimeout"]);
        job.CopyAsLowercase("scheme", prober["scheme"]);
        AddParameters(job, spec);
        job.AddLimits(context, spec);
        job.AddNativeHistograms(context, spec);
        job.AddProtocols(context, spec, scrapeClass);
        job.AddBodySizeLimit(context, configuredLimit: default);
        job.AddProxy(context, namespaceName, prober);
        job.Copy(context, VersionGates.FollowRedirects, spec["followRedirects"]);
        job.Copy(context, VersionGates.EnableHttp2, spec["enableHttp2"]);
        var rules = new ConfigSequence { Relabeling.SaveJobName };
        if (spec["jobName"].NonEmptyText is { } jobName)
        {
            rules.Add(Relabeling.SetLabel("job", jobName));
        }

        // If a Probe defines both static targets and ingresses, only the static targets are probed.
        if (spec["targets"]["staticConfig"] is { Exists: true } targets)
        {
            AddStaticTargetsAndRules(job, rules, context, probe, targets, scrapeClass);
        }
        else if (spec["targets"]["ingress"] is { Exists: true } ingress)
        {
            AddIngressDiscoveryAndRules(job, rules, context, probe, ingress, scrapeClass);
        }

        rules.AddSharding(context, TargetParameterLabel);
        job.Add("relabel_configs", rules);
        TlsSettings.ResolveForJobUnlessBlank(spec["tlsConfig"], scrapeClass).AddTo(job, context, namespaceName);
        job.AddBearerToken(context, namespaceName, spec["bearerTokenSecret"]);
        job.AddBasicAuth(context, namespaceName, spec["basicAuth"]);
        job.AddOAuth2(context, namespaceName, spec["oauth2"]);
        job.AddJobAuthorization(context, namespaceName, spec["authorization"], scrapeClass);
        job.AddMetricRelabeling(context, probe, MonitorKind.Probe, spec["metricRelabelings"], scrapeClass);
        return job;
    }

    /// <summary>Adds the URL parameters. The <c>module</c> field takes precedence over a parameter with the same name.</summary>
    private static void AddParameters(ConfigMapping job, SpecNode spec)
    {
        var parameters = new ConfigMapping();
        var module = spec["module"].NonEmptyText;
        if (module is not null)
        {
            parameters.Add("module", ConfigSequence.FromTexts([module]));
        }

        foreach (var parameter in spec["params"].Items)
        {
            var parameterName = parameter["name"].Text ?? "";
            var isOverriddenByModule = module is not null && parameterName == "module";
            if (!isOverriddenByModule)
            {
                parameters.Add(parameterName, ConfigSequence.FromTexts(parameter["values"].Texts));
            }
        }

        if (parameters.Count > 0)
        {
            job.Add("params", parameters);
        }
    }

    private static void AddStaticTargetsAndRules(
        ConfigMapping job,
        ConfigSequence rules,
        RenderingContext context,
        MonitorObject probe,
        SpecNode targets,
        SpecNode scrapeClass
    )
    {
        var labels = targets["labels"].Fields.Select(label => KeyValuePair.Create(label.Key, label.Value.Text ?? "")).ToDictionary();
        labels.TryAdd("namespace", probe.Namespace);
        var staticConfig = new ConfigMapping
        {
            { "targets", ConfigSequence.FromTexts(targets["static"].Texts) },
            { "labels", ConfigMapping.FromTexts(labels.OrderBy(label => label.Key, StringComparer.Ordinal)) },
        };
        job.Add("static_configs", new ConfigSequence { staticConfig });
        rules.Add(Relabeling.CopyLabel(TargetParameterLabel, "__address__"));
        rules.Add(Relabeling.CopyLabel("instance", TargetParameterLabel));
        AddProberAddressRule(rules, probe);
        AddConfiguredAndEnforcedRules(rules, context, probe, targets["relabelingConfigs"], scrapeClass);
    }

    private static void AddIngressDiscoveryAndRules(
        ConfigMapping job,
        ConfigSequence rules,
        RenderingContext context,
        MonitorObject probe,
        SpecNode ingress,
        SpecNode scrapeClass
    )
    {
        rules.AddRange(ObjectSelection.ToRelabelings("ingress", ingress["selector"]));
        var discovery = KubernetesDiscovery.Render(context, "ingress", probe.Namespace, ingress["namespaceSelector"]);
        job.Add("kubernetes_sd_configs", new ConfigSequence { discovery });

        string[] urlPartLabels = ["__meta_kubernetes_ingress_scheme", "__address__", "__meta_kubernetes_ingress_path"];
        rules.Add(CreateReplaceRule(replacement: "${1}://${2}${3}", regex: "(.+);(.+);(.+)", TargetParameterLabel, urlPartLabels));
        rules.Add(Relabeling.CopyLabel("namespace", "__meta_kubernetes_namespace"));
        rules.Add(Relabeling.CopyLabel("ingress", "__meta_kubernetes_ingress_name"));
        rules.Add(CreateReplaceRule(replacement: "$1", regex: "(.*)", targetLabel: "__tmp_ingress_address", "__address__"));
        rules.Add(Relabeling.CopyLabel("instance", TargetParameterLabel));
        AddProberAddressRule(rules, probe);
        AddConfiguredAndEnforcedRules(rules, context, probe, ingress["relabelingConfigs"], scrapeClass);
    }

    private static void AddProberAddressRule(ConfigSequence rules, MonitorObject probe) =>
        rules.Add(Relabeling.SetLabel("__address__", probe.Spec["prober"]["url"].Text ?? ""));

    private static void AddConfiguredAndEnforcedRules(
        ConfigSequence rules,
        RenderingContext context,
        MonitorObject probe,
        SpecNode userRules,
        SpecNode scrapeClass
    )
    {
        rules.AddRange(Relabeling.FromManifest(scrapeClass["relabelings"]));
        rules.AddRange(Relabeling.AppendEnforcedNamespaceRule(context, probe, MonitorKind.Probe, Relabeling.FromManifest(userRules)));
    }

    private static ConfigMapping CreateReplaceRule(string replacement, string regex, string targetLabel, params string[] sourceLabels) =>
        new()
        {
            { "source_labels", Relabeling.ToLabelList(sourceLabels) },
            { "separator", ";" },
            { "regex", regex },
            { "target_label", targetLabel },
            { "replacement", replacement },
            { "action", "replace" },
        };
}
