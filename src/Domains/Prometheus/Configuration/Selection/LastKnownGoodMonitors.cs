using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Selection;

/// <summary>
/// Extracts the scrape jobs of each monitor from the last known good configuration. If a monitor fails to render, the operator keeps using
/// these jobs.
/// </summary>
internal static class LastKnownGoodMonitors
{
    private static readonly ImmutableDictionary<string, KeptMonitor> None = ImmutableDictionary<string, KeptMonitor>.Empty;

    /// <summary>Caches the monitors, so that each set of files is parsed only once.</summary>
    private static readonly ConditionalWeakTable<PrometheusFiles, ImmutableDictionary<string, KeptMonitor>> MonitorsByFiles = [];

    /// <summary>Returns the monitors, keyed by <c>Kind namespace/name</c>.</summary>
    public static ImmutableDictionary<string, KeptMonitor> FromFiles(PrometheusFiles? files) =>
        files is null
            ? None
            : MonitorsByFiles.GetValue(files, source => ReadMonitors(source).ToImmutableDictionary(monitor => monitor.FullName));

    private static IEnumerable<KeptMonitor> ReadMonitors(PrometheusFiles files)
    {
        var firstShard = files.Shards[0];
        return files
            .ListJobTexts()
            .SelectMany(ParseJobs)
            .GroupBy(job => RenderingWithValues.FindMonitorName(JobText.GetName(job)))
            .Where(monitorJobs => monitorJobs.Key is not null)
            .Select(monitorJobs => CreateMonitor(fullName: monitorJobs.Key!, [.. monitorJobs], firstShard.Assets));
    }

    private static IEnumerable<ConfigMapping> ParseJobs(string configurationYaml) =>
        ConfigReader.ListItems(ConfigReader.Read(configurationYaml), "scrape_configs");

    private static KeptMonitor CreateMonitor(
        string fullName,
        ImmutableArray<ConfigMapping> jobs,
        ImmutableSortedDictionary<string, string> assets
    )
    {
        var jobsYaml = string.Concat(jobs.Select(ConfigWriter.Write));
        var separatorIndex = fullName.IndexOf(' ');
        var kind = fullName[..separatorIndex];
        var namespacedName = fullName[(separatorIndex + 1)..];
        var usedAssets = assets.Where(asset => jobsYaml.Contains($"/{asset.Key}", StringComparison.Ordinal));
        return new(kind, namespacedName, jobs, usedAssets.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }
}
