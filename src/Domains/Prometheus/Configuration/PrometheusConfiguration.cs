using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Renders <c>prometheus.yml</c> in the same way as prometheus-operator, so that users who migrate keep their jobs, targets and series. The
/// output follows prometheus-operator 0.87 (https://github.com/prometheus-operator/prometheus-operator) and adds fields from later
/// versions. The same input always produces the same text.
/// </summary>
public static class PrometheusConfiguration
{
    /// <summary>
    /// Renders the configuration with prometheus-operator's <c>$(SHARD)</c> and <c>$(POD_NAME)</c> placeholders for the values that differ
    /// between pods. <see cref="ShardConfiguration"/> converts the result to the file for one shard.
    /// </summary>
    public static RenderingResult Render(RenderingInput input)
    {
        var context = new RenderingContext(input);
        CheckGlobalSettings(context);
        var configuration = new ConfigMapping { { "global", GlobalSection.Render(context) } };
        GlobalSection.AddRuntime(configuration, context);
        GlobalSection.AddRuleFiles(configuration, context);
        var variables = new ConfigurationVariables(context);
        configuration.Add("scrape_configs", RenderJobs(context, variables));
        StorageSection.AddTo(configuration, context);
        AlertingSection.AddTo(configuration, context);
        RemoteWriteSection.AddTo(configuration, context);
        RemoteReadSection.AddTo(configuration, context);
        OtlpSection.AddTo(configuration, context);
        TracingSection.AddTo(configuration, context);
        var expanded = ExpandVariables(configuration, variables);
        return new(context.IsRefused ? null : expanded, context.Notes) { Uses = context.Uses };
    }

    private static ConfigMapping ExpandVariables(ConfigMapping configuration, ConfigurationVariables variables)
    {
        var expanded = new ConfigMapping();
        foreach (var (key, section) in configuration)
        {
            expanded.Add(
                key,
                key switch
                {
                    // The jobs are already expanded, each with the variables that its author may read.
                    "scrape_configs" => section,
                    "global" => variables.ExpandGlobal(section),
                    _ => variables.ExpandSection(section),
                }
            );
        }

        return expanded;
    }

    private static ConfigSequence RenderJobs(RenderingContext context, ConfigurationVariables variables)
    {
        var input = context.Input;
        var cache = RenderedJobs.Create(context.Input);
        var jobs = new ConfigSequence();
        AddJobs(MonitoringKind.ServiceMonitor, input.ServiceMonitors, ServiceMonitorJob.Render);
        AddJobs(MonitoringKind.PodMonitor, input.PodMonitors, PodMonitorJob.Render);
        AddJobs(MonitoringKind.Probe, input.Probes, (scope, probe) => [ProbeJob.Render(scope, probe)]);
        AddJobs(MonitoringKind.ScrapeConfig, input.ScrapeConfigs, (scope, scrapeConfig) => [ScrapeConfigJob.Render(scope, scrapeConfig)]);
        jobs.AddRange((ConfigSequence)variables.ExpandSection(new ConfigSequence(AdditionalJobs.Render(context))));
        return jobs;

        ImmutableArray<ConfigNode> ReshardJobs(KeptMonitor monitor) =>
            [.. monitor.Jobs.Select(job => Sharding.UpdateSharding(job, context))];

        void AddJobs(
            MonitoringKind kind,
            ImmutableSortedDictionary<string, MonitorObject> monitors,
            Func<RenderingContext, MonitorObject, IEnumerable<ConfigNode>> render
        )
        {
            var rendered = monitors.Select(monitor =>
                (monitor.Key, Jobs: variables.ExpandJobs(cache.GetOrRender(context, monitor.Value, render)))
            );
            var lastKnownGood = input
                .LastKnownGood.Where(monitor => monitor.Kind == kind.Name)
                .Select(monitor => (Key: monitor.Name, Jobs: ReshardJobs(monitor)))
                .ToList();
            var allMonitors =
                lastKnownGood.Count == 0
                    ? rendered
                    : rendered.Concat(lastKnownGood).OrderBy(monitor => monitor.Key, StringComparer.Ordinal);
            jobs.AddRange(allMonitors.SelectMany(monitor => monitor.Jobs));
        }
    }

    private static void CheckGlobalSettings(RenderingContext context)
    {
        var spec = context.Spec;
        context.Job = "global";
        if (context.Version.Major is not (2 or 3))
        {
            context.Refuse($"Prometheus {context.Version} is not supported. Use a 2.x or 3.x release");
        }

        ScrapeClasses.CheckSingleDefault(context);
        if (spec["scrapeTimeout"].NonEmptyText is not { } timeout)
        {
            return;
        }

        var interval = spec["scrapeInterval"].Text;
        if (!PrometheusDuration.TryParse(timeout, out var timeoutSpan))
        {
            context.Refuse($"invalid scrapeTimeout {timeout}. Specify a duration such as 30s or 1m30s");
        }
        else if (!PrometheusDuration.TryParse(interval, out var intervalSpan))
        {
            context.Refuse($"invalid scrapeInterval {interval}. Specify a duration such as 30s or 1m30s");
        }
        else if (timeoutSpan > intervalSpan)
        {
            context.Refuse($"scrapeTimeout {timeout} is longer than scrapeInterval {interval}");
        }
    }
}
