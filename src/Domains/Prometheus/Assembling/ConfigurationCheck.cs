using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Monitoring.Checking;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Validates a configuration with promtool and identifies the invalid monitors. The caller can skip those monitors, so that one invalid
/// monitor does not block all the others. In a configuration with many scrape jobs, only the monitors that have
/// not passed before are validated.
/// </summary>
internal sealed class ConfigurationCheck(PromtoolCheck promtool, RenderingInput input)
{
    /// <summary>
    /// The number of scrape jobs or monitors for one promtool process. promtool takes about 100 ms to validate 500 jobs, and about a third
    /// of that time to start.
    /// </summary>
    private const int BatchSize = 500;

    /// <returns>
    /// Secrets in <c>Result</c> are masked. <c>Monitors</c> contains the error of each invalid monitor, keyed by <c>Kind
    /// namespace/name</c>. The dictionary is empty if no monitor caused an error.
    /// </returns>
    public async Task<(ToolResult Result, Dictionary<string, string> Monitors)> ValidateAsync(
        ConfigMapping configuration,
        CancellationToken cancellationToken
    )
    {
        var jobs = (configuration["scrape_configs"] as ConfigSequence)?.ToArray() ?? [];
        var isBatched = jobs.Length > BatchSize;
        var unbatchedSections = isBatched ? configuration.Without("scrape_configs") : configuration;
        var configText = ShardConfiguration.RenderText(unbatchedSections, 0, input.Spec);
        var unbatchedResult = await RunPromtoolAsync([configText], () => configText, cancellationToken);
        var global = configuration["global"]!;
        if (unbatchedResult is ToolResult.Valid && !isBatched)
        {
            return (unbatchedResult, []);
        }

        // Every batch includes the global section, so an error in that section would make every monitor appear invalid.
        var isGlobalValid =
            unbatchedResult is ToolResult.Valid || await RunPromtoolAsync(global, [], cancellationToken) is ToolResult.Valid;
        return isGlobalValid ? await ValidateJobsInBatchesAsync(global, jobs, unbatchedResult, cancellationToken) : (unbatchedResult, []);
    }

    private async Task<(ToolResult Result, Dictionary<string, string> Monitors)> ValidateJobsInBatchesAsync(
        ConfigNode global,
        ConfigNode[] jobs,
        ToolResult unbatchedResult,
        CancellationToken cancellationToken
    )
    {
        var monitorErrors = new Dictionary<string, string>();
        var worstResult = unbatchedResult;
        foreach (var batch in ListUnvalidatedJobGroups(global, jobs).Chunk(BatchSize))
        {
            var batchJobs = batch.SelectMany(group => group.Jobs).ToList();
            var batchResult = await RunPromtoolAsync(global, batchJobs, cancellationToken);
            worstResult = worstResult.ChooseWorseResult(batchResult);
            if (batchResult is ToolResult.Valid)
            {
                promtool.RecordValidParts(input.Version, batch.Select(group => group.Digest));
            }
            else
            {
                await CollectMonitorErrorsByBisectionAsync(global, GroupByMonitor(batchJobs), monitorErrors, cancellationToken);
            }
        }

        return (worstResult, monitorErrors);
    }

    /// <summary>
    /// Returns the jobs that promtool has not accepted with these global settings. promtool judges each job alone, except that it rejects
    /// duplicate names. Jobs with the same name have the same hash, so they are validated together.
    /// </summary>
    private List<JobGroup> ListUnvalidatedJobGroups(ConfigNode global, ConfigNode[] jobs)
    {
        var globalText = ShardConfiguration.RenderText(new() { { "global", global } }, 0, input.Spec);
        var settingsDigest = Digests.HashParts([globalText, .. PromtoolCheck.BuildConfigurationCheckArguments(input.IsAgent)]);
        var unvalidatedGroups = new List<JobGroup>();
        foreach (var monitorJobs in jobs.GroupBy(job => JobText.Render(job).MonitorHash))
        {
            var groupDigest = string.Concat(JobText.ListDigests(monitorJobs, input.Spec).Prepend(settingsDigest));
            if (!promtool.IsValidPart(input.Version, groupDigest))
            {
                unvalidatedGroups.Add(new(groupDigest, monitorJobs));
            }
        }

        return unvalidatedGroups;
    }

    private static MonitorJobs[] GroupByMonitor(IEnumerable<ConfigNode> jobs) =>
        [
            .. jobs.GroupBy(job => RenderingWithValues.FindMonitorName(JobText.GetName(job)))
                .Where(group => group.Key is not null)
                .Select(group => new MonitorJobs(group.Key!, [.. group])),
        ];

    /// <summary>
    /// Finds the invalid monitors by bisection. A few dozen promtool runs are enough to find a few invalid monitors among hundreds.
    /// </summary>
    private async Task CollectMonitorErrorsByBisectionAsync(
        ConfigNode global,
        MonitorJobs[] monitors,
        Dictionary<string, string> errorsByMonitor,
        CancellationToken cancellationToken
    )
    {
        if (monitors.Length == 0)
        {
            return;
        }

        var toolResult = await RunPromtoolAsync(global, monitors.SelectMany(monitor => monitor.Jobs), cancellationToken);
        if (toolResult is ToolResult.Valid)
        {
            return;
        }

        if (monitors.Length > 1)
        {
            var middle = monitors.Length / 2;
            await CollectMonitorErrorsByBisectionAsync(global, monitors[..middle], errorsByMonitor, cancellationToken);
            await CollectMonitorErrorsByBisectionAsync(global, monitors[middle..], errorsByMonitor, cancellationToken);
        }
        else if (toolResult is ToolResult.Invalid invalid)
        {
            errorsByMonitor[monitors[0].MonitorName] = $"promtool validation failed: {invalid.Error}";
        }
    }

    private Task<ToolResult> RunPromtoolAsync(ConfigNode global, IEnumerable<ConfigNode> jobs, CancellationToken cancellationToken)
    {
        var baseConfig = new ConfigMapping { { "global", global } };
        return RunPromtoolAsync(
            JobText.GetCacheKey(baseConfig, jobs, input.Spec),
            () => JobText.RenderFirstShardConfiguration(baseConfig, jobs, input.Spec),
            cancellationToken
        );
    }

    private async Task<ToolResult> RunPromtoolAsync(
        IEnumerable<string> cacheKeyParts,
        Func<string> renderText,
        CancellationToken cancellationToken
    )
    {
        var toolResult = await promtool.CheckConfigurationAsync(input.Version, cacheKeyParts, renderText, input.IsAgent, cancellationToken);
        return toolResult.MaskSecrets(message => ConfigurationSecrets.MaskMessage(message, renderText()));
    }

    private sealed record MonitorJobs(string MonitorName, ConfigNode[] Jobs);

    private sealed record JobGroup(string Digest, IEnumerable<ConfigNode> Jobs);
}
