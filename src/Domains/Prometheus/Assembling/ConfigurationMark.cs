namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Embeds the digest of a configuration in a setting that has no effect. Prometheus returns that setting unchanged through its API, so the
/// operator can determine which configuration is loaded.
/// </summary>
internal static class ConfigurationMark
{
    private const string RuleFolder = "/etc/prometheus/rules";

    /// <param name="scrapingShards">The number of shards that share the targets, or 0 if this shard scrapes no targets.</param>
    public static void AddTo(ConfigMapping configuration, string digest, int scrapingShards, bool isAgent)
    {
        var marker = PrometheusMarkers.FormatConfiguration(digest, scrapingShards);
        if (isAgent)
        {
            // Agents reject rule_files, so the digest marker is stored in a URL parameter of a dummy scrape job. The dummy job has no
            // targets and sends no requests. Its scrape interval is short, because the operator reads the longest interval of any job from
            // the configuration.
            GetOrAddSequence(configuration, "scrape_configs")
                .Add(
                    new ConfigMapping
                    {
                        { "job_name", PrometheusMarkers.AgentJob },
                        { "scrape_interval", "1s" },
                        {
                            "params",
                            new ConfigMapping { { "files", ConfigSequence.FromTexts([$"/{marker}/"]) } }
                        },
                    }
                );
        }
        else
        {
            GetOrAddSequence(configuration, "rule_files").Add($"{RuleFolder}/{marker}/*.yaml");
        }
    }

    private static ConfigSequence GetOrAddSequence(ConfigMapping configuration, string key)
    {
        if (configuration[key] is not ConfigSequence sequence)
        {
            sequence = [];
            configuration.Add(key, sequence);
        }

        return sequence;
    }
}
