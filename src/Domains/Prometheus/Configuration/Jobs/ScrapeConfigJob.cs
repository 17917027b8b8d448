using GitOpsOperator.Domains.Prometheus.Configuration.Discovery;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

/// <summary>Renders the job of a ScrapeConfig, which can use any service discovery that Prometheus supports.</summary>
internal static class ScrapeConfigJob
{
    public static ConfigMapping Render(RenderingContext context, MonitorObject scrapeConfig)
    {
        var spec = scrapeConfig.Spec;
        var namespaceName = scrapeConfig.Namespace;
        var scrapeClass = ScrapeClasses.FindForMonitor(context, spec);
        context.CurrentJobName = $"scrapeConfig/{namespaceName}/{scrapeConfig.Name}";
        var job = new ConfigMapping { { "job_name", context.CurrentJobName } };
        AddRequestSettings(job, context, spec);
        job.AddProtocols(context, spec, scrapeClass);
        job.CopyAsLowercase("scheme", spec["scheme"]);
        job.AddProxy(context, namespaceName, spec);
        job.AddBasicAuth(context, namespaceName, spec["basicAuth"]);
        job.AddJobAuthorization(context, namespaceName, spec["authorization"], scrapeClass);
        job.AddOAuth2(context, namespaceName, spec["oauth2"]);
        TlsSettings.ResolveForJobUnlessBlank(spec["tlsConfig"], scrapeClass).AddTo(job, context, namespaceName);
        job.AddLimits(context, spec);
        job.AddNativeHistograms(context, spec);
        job.AddBodySizeLimit(context, spec["bodySizeLimit"]);
        foreach (var discovery in ServiceDiscovery.All)
        {
            discovery.AddTo(job, context, scrapeConfig);
        }

        job.Add("relabel_configs", RenderRelabelings(context, scrapeConfig, scrapeClass));
        job.AddMetricRelabeling(context, scrapeConfig, MonitorKind.ScrapeConfig, spec["metricRelabelings"], scrapeClass);
        job.AddNameSchemes(context, spec);
        return job;
    }

    private static void AddRequestSettings(ConfigMapping job, RenderingContext context, SpecNode spec)
    {
        if (spec["honorTimestamps"].Boolean is { } honorTimestamps)
        {
            job.AddHonorTimestamps(context, honorTimestamps);
        }

        job.Copy(context, VersionGates.TrackTimestampsStaleness, spec["trackTimestampsStaleness"]);
        if (spec["honorLabels"].Exists)
        {
            job.AddHonorLabels(context, spec["honorLabels"]);
        }

        job.Copy("metrics_path", spec["metricsPath"]);
        job.CopyNonEmpty("params", spec["params"]);
        job.Copy(context, VersionGates.EnableCompression, spec["enableCompression"]);
        job.Copy(context, VersionGates.EnableHttp2, spec["enableHTTP2"]);
        job.Copy("scrape_interval", spec["scrapeInterval"]);
        job.Copy("scrape_timeout", spec["scrapeTimeout"]);
    }

    private static ConfigSequence RenderRelabelings(RenderingContext context, MonitorObject scrapeConfig, SpecNode scrapeClass)
    {
        var spec = scrapeConfig.Spec;
        var rules = new ConfigSequence { Relabeling.SaveJobName };
        rules.AddRange(Relabeling.FromManifest(scrapeClass["relabelings"]));
        if (spec["jobName"].Text is { } jobName)
        {
            rules.Add(
                new ConfigMapping
                {
                    { "target_label", "job" },
                    { "action", "replace" },
                    { "replacement", jobName },
                }
            );
        }

        // prometheus-operator enforces the namespace label on targets only if the ScrapeConfig has its own relabelings.
        if (spec["relabelings"].Count > 0)
        {
            var userRules = Relabeling.FromManifest(spec["relabelings"]);
            rules.AddRange(Relabeling.AppendEnforcedNamespaceRule(context, scrapeConfig, MonitorKind.ScrapeConfig, userRules));
        }

        if (context.ShardCount != 1)
        {
            rules.AddShardingIfMissing(context);
        }

        return rules;
    }
}
