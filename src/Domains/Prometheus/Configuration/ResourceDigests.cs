using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Computes a digest of the text that each resource adds to the configuration or rule files of a Prometheus. Monitors are keyed by <c>Kind
/// namespace/name</c>, and rules are keyed by file name.
/// </summary>
internal static class ResourceDigests
{
    /// <summary>Caches the digests, so that each set of files is parsed only once.</summary>
    private static readonly ConditionalWeakTable<PrometheusFiles, ImmutableSortedDictionary<string, string>> Cache = [];

    public static ImmutableSortedDictionary<string, string> GetDigests(PrometheusFiles files) => Cache.GetValue(files, ComputeDigests);

    public static string ComputeRuleDigest(string text) => Digests.HashParts([text]);

    private static ImmutableSortedDictionary<string, string> ComputeDigests(PrometheusFiles files)
    {
        var monitorDigests = LastKnownGoodMonitors
            .FromFiles(files)
            .Select(monitor => KeyValuePair.Create(monitor.Key, ComputeDigest(monitor.Value.Jobs, monitor.Value.Assets)));
        var ruleDigests = files
            .Rules.SelectMany(configMap => configMap.Files)
            .Where(file => file.Key != RuleFile.MarkerFile)
            .Select(file => KeyValuePair.Create(file.Key, ComputeRuleDigest(file.Value)));
        var settingsDigest = KeyValuePair.Create(SuspectResources.ManifestKey, ComputeSettingsDigest(files.Shards[0]));
        return monitorDigests.Concat(ruleDigests).Append(settingsDigest).ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    private static string ComputeDigest(IEnumerable<ConfigMapping> sections, IEnumerable<KeyValuePair<string, string>> assets) =>
        Digests.HashParts([.. sections.Select(ConfigWriter.Write), .. assets.SelectMany(asset => new[] { asset.Key, asset.Value })]);

    /// <summary>
    /// Returns the digest of the settings that come from the Prometheus resource itself. The digest does not cover the lists of rule files
    /// and job files, because those lists depend on the selected monitors and rules.
    /// </summary>
    private static string ComputeSettingsDigest(MarkedText configuration)
    {
        var root = ConfigParser.Parse(configuration.Text) as ConfigMapping ?? [];
        var additionalJobs = ConfigReader.ListItems(root, "scrape_configs").Where(IsAdditionalJob);
        var baseConfig = root.Without("scrape_configs").Without("scrape_config_files").Without("rule_files");
        ImmutableArray<ConfigMapping> settings = [baseConfig, .. additionalJobs];
        var settingsYaml = string.Concat(settings.Select(ConfigWriter.Write));
        var usedAssets = configuration.Assets.Where(asset => settingsYaml.Contains($"/{asset.Key}", StringComparison.Ordinal));
        return ComputeDigest(settings, usedAssets);
    }

    private static bool IsAdditionalJob(ConfigMapping job)
    {
        var jobName = JobText.GetName(job);
        return RenderingWithValues.FindMonitorName(jobName) is null && jobName != PrometheusMarkers.AgentJob;
    }
}
