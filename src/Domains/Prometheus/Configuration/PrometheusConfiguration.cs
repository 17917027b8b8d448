using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Domains.Prometheus.Configuration.Sections;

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
        var expandedConfiguration = ExpandVariables(configuration, variables);
        var validConfiguration = context.HasErrors ? null : expandedConfiguration;
        return new RenderingResult(validConfiguration, context.Notes) { Uses = context.Uses };
    }

    private static ConfigMapping ExpandVariables(ConfigMapping configuration, ConfigurationVariables variables)
    {
        var expandedConfiguration = new ConfigMapping();
        foreach (var (key, section) in configuration)
        {
            var expandedSection = key switch
            {
                // The jobs are already expanded, each with the variables that its author may read.
                "scrape_configs" => section,
                "global" => variables.ExpandGlobal(section),
                _ => variables.ExpandSection(section),
            };
            expandedConfiguration.Add(key, expandedSection);
        }

        return expandedConfiguration;
    }

    private static ConfigSequence RenderJobs(RenderingContext context, ConfigurationVariables variables)
    {
        var input = context.Input;
        var cache = RenderedJobs.GetOrCreate(input);
        MonitorGroup[] monitorGroups =
        [
            new(MonitoringKind.ServiceMonitor, input.ServiceMonitors, ServiceMonitorJob.Render),
            new(MonitoringKind.PodMonitor, input.PodMonitors, PodMonitorJob.Render),
            new(MonitoringKind.Probe, input.Probes, (jobContext, probe) => [ProbeJob.Render(jobContext, probe)]),
            new(MonitoringKind.ScrapeConfig, input.ScrapeConfigs, (jobContext, config) => [ScrapeConfigJob.Render(jobContext, config)]),
        ];

        var jobs = new ConfigSequence();
        foreach (var monitorGroup in monitorGroups)
        {
            jobs.AddRange(RenderMonitorJobs(context, variables, cache, monitorGroup));
        }

        var additionalJobs = new ConfigSequence(AdditionalJobs.Render(context));
        jobs.AddRange((ConfigSequence)variables.ExpandSection(additionalJobs));
        return jobs;
    }

    private static IEnumerable<ConfigNode> RenderMonitorJobs(
        RenderingContext context,
        ConfigurationVariables variables,
        RenderedJobs cache,
        MonitorGroup monitorGroup
    )
    {
        var lastKnownGoodMonitors = context
            .Input.LastKnownGood.Where(monitor => monitor.Kind == monitorGroup.Kind.Name)
            .Select(monitor => ReshardJobs(monitor, context))
            .ToList();
        var currentMonitors = new List<MonitorJobs>();
        foreach (var (monitorName, monitor) in monitorGroup.MonitorsByName)
        {
            var jobs = cache.GetOrRender(context, monitor, monitorGroup.RenderJobs);
            currentMonitors.Add(new MonitorJobs(monitorName, variables.ExpandJobs(jobs)));
        }

        if (lastKnownGoodMonitors.Count == 0)
        {
            return currentMonitors.SelectMany(monitor => monitor.Jobs);
        }

        return currentMonitors
            .Concat(lastKnownGoodMonitors)
            .OrderBy(monitor => monitor.Name, StringComparer.Ordinal)
            .SelectMany(monitor => monitor.Jobs);
    }

    private static MonitorJobs ReshardJobs(KeptMonitor monitor, RenderingContext context) =>
        new(monitor.Name, [.. monitor.Jobs.Select(job => Sharding.UpdateSharding(job, context))]);

    private static void CheckGlobalSettings(RenderingContext context)
    {
        context.CurrentJobName = "global";
        if (context.Version.Major is not (2 or 3))
        {
            context.AddError($"Prometheus {context.Version} is not supported. Use a 2.x or 3.x release");
        }

        ScrapeClasses.CheckSingleDefault(context);
        CheckScrapeTimeout(context);
    }

    private static void CheckScrapeTimeout(RenderingContext context)
    {
        var spec = context.Spec;
        if (spec["scrapeTimeout"].NonEmptyText is not { } timeout)
        {
            return;
        }

        var interval = spec["scrapeInterval"].Text;
        if (!PrometheusDuration.TryParse(timeout, out var timeoutSpan))
        {
            context.AddError($"invalid scrapeTimeout {timeout}. Specify a duration such as 30s or 1m30s");
        }
        else if (!PrometheusDuration.TryParse(interval, out var intervalSpan))
        {
            context.AddError($"invalid scrapeInterval {interval}. Specify a duration such as 30s or 1m30s");
        }
        else if (timeoutSpan > intervalSpan)
        {
            context.AddError($"scrapeTimeout {timeout} is longer than scrapeInterval {interval}");
        }
    }

    /// <summary>The selected monitors of one kind.</summary>
    private sealed record MonitorGroup(
        MonitoringKind Kind,
        ImmutableSortedDictionary<string, MonitorObject> MonitorsByName,
        Func<RenderingContext, MonitorObject, IEnumerable<ConfigNode>> RenderJobs
    );

    private readonly record struct MonitorJobs(string Name, ImmutableArray<ConfigNode> Jobs);
}
