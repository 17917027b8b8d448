using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Extracts the scrape jobs of each monitor from the last known good configuration. If a monitor fails to render, the operator keeps using
/// these jobs.
/// </summary>
internal static class LastKnownGoodMonitors
{
    private static readonly ImmutableDictionary<string, KeptMonitor> None = ImmutableDictionary<string, KeptMonitor>.Empty;

    /// <summary>Caches the monitors, so that each set of files is parsed only once.</summary>
    private static readonly ConditionalWeakTable<PrometheusFiles, ImmutableDictionary<string, KeptMonitor>> Cache = [];

    /// <summary>Returns the monitors, keyed by <c>Kind namespace/name</c>.</summary>
    public static ImmutableDictionary<string, KeptMonitor> FromFiles(PrometheusFiles? files) =>
        files is null ? None : Cache.GetValue(files, source => ReadMonitors(source).ToImmutableDictionary(monitor => monitor.FullName));

    private static IEnumerable<KeptMonitor> ReadMonitors(PrometheusFiles files)
    {
        var firstShard = files.Shards[0];
        return files
            .ListJobTexts()
            .SelectMany(ParseJobs)
            .GroupBy(job => RenderingWithValues.FindMonitor(JobText.GetName(job)))
            .Where(jobs => jobs.Key is not null)
            .Select(jobs => CreateMonitor(jobs.Key!, [.. jobs], firstShard.Assets));
    }

    private static IEnumerable<ConfigMapping> ParseJobs(string text) =>
        ConfigReader.Read(text) is ConfigMapping root && root["scrape_configs"] is ConfigSequence jobs ? jobs.OfType<ConfigMapping>() : [];

    private static KeptMonitor CreateMonitor(
        string name,
        ImmutableArray<ConfigMapping> jobs,
        ImmutableSortedDictionary<string, string> assets
    )
    {
        var text = string.Concat(jobs.Select(ConfigWriter.Write));
        var kind = name[..name.IndexOf(' ')];
        var namespacedName = name[(name.IndexOf(' ') + 1)..];
        var usedAssets = assets.Where(asset => text.Contains($"/{asset.Key}", StringComparison.Ordinal));
        return new(kind, namespacedName, jobs, usedAssets.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }
}
