using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Live;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Extracts the scrape jobs of each monitor from the last known good configuration. If a monitor fails to render, the operator keeps using
/// these jobs.
/// </summary>
internal static class LastKnownGoodMonitors
{
    private static readonly ImmutableDictionary<string, KeptMonitor> None = ImmutableDictionary<string, KeptMonitor>.Empty;

    /// <summary>Caches the monitors, so that each set of files is parsed only once.</summary>
    private static readonly ConditionalWeakTable<PrometheusFiles, ImmutableDictionary<string, KeptMonitor>> Known = [];

    /// <summary>Returns the monitors, keyed by <c>Kind namespace/name</c>.</summary>
    public static ImmutableDictionary<string, KeptMonitor> FromFiles(PrometheusFiles? files) =>
        files is null ? None : Known.GetValue(files, one => Read(one).ToImmutableDictionary(monitor => monitor.FullName));

    private static IEnumerable<KeptMonitor> Read(PrometheusFiles files)
    {
        var first = files.Shards[0];
        return files
            .Jobs.Select(jobs => jobs.Text)
            .Prepend(first.Text)
            .SelectMany(JobsIn)
            .GroupBy(job => RenderingWithValues.MonitorOf(JobText.NameOf(job)))
            .Where(jobs => jobs.Key is not null)
            .Select(jobs => MonitorOf(jobs.Key!, [.. jobs], first.Assets));
    }

    private static IEnumerable<ConfigMapping> JobsIn(string text) =>
        ConfigReader.Read(text) is ConfigMapping root && root["scrape_configs"] is ConfigSequence jobs ? jobs.OfType<ConfigMapping>() : [];

    private static KeptMonitor MonitorOf(string name, ImmutableArray<ConfigMapping> jobs, ImmutableSortedDictionary<string, string> assets)
    {
        var text = string.Concat(jobs.Select(ConfigWriter.Write));
        var kind = name[..name.IndexOf(' ')];
        var rest = name[(name.IndexOf(' ') + 1)..];
        var named = assets.Where(asset => text.Contains($"/{asset.Key}", StringComparison.Ordinal));
        return new(kind, rest, jobs, named.ToImmutableSortedDictionary(StringComparer.Ordinal));
    }
}
