using GitOpsOperator.Domains.Prometheus.Configuration.Sections;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Produces the configuration for one shard. prometheus-operator uses a sidecar in each pod to replace the placeholders for the shard
/// number and pod name. This operator instead substitutes the shard number in advance, and Prometheus itself expands <c>${POD_NAME}</c> in
/// the external labels. Prometheus 2 needs the <c>expand-external-labels</c> feature for the expansion.
/// </summary>
public static class ShardConfiguration
{
    /// <param name="spec">The Prometheus spec, which may assign shards to zones.</param>
    public static ConfigMapping ExpandForShard(ConfigMapping configuration, int shard, SpecNode spec)
    {
        var shardConfiguration = (ConfigMapping)ReplacePlaceholders(configuration, GetPlaceholderValues(shard, spec));

        // Prometheus expands variables only in external labels. A relabeling rule would read ${POD_NAME} as an empty capture group.
        if (shardConfiguration["global"] is ConfigMapping global && global["external_labels"] is { } labels)
        {
            var labelsWithPodName = ReplacePlaceholders(labels, [new(GlobalSection.PodNamePlaceholder, "${POD_NAME}")]);
            return shardConfiguration.With("global", global.With("external_labels", labelsWithPodName));
        }

        return shardConfiguration;
    }

    /// <summary>
    /// Replaces the shard placeholders in serialized YAML. If a placeholder makes up an entire YAML value, the replacement is quoted so
    /// that it is not parsed as a number.
    /// </summary>
    public static string ExpandForShard(string text, int shard, SpecNode spec)
    {
        foreach (var (placeholder, value) in GetPlaceholderValues(shard, spec))
        {
            text = text.Replace($": {placeholder}\n", $": \"{value}\"\n", StringComparison.Ordinal);
            text = text.Replace(placeholder, value, StringComparison.Ordinal);
        }

        return text;
    }

    private static Replacement[] GetPlaceholderValues(int shard, SpecNode spec)
    {
        var zones = ZoneShards.FromSpec(spec);
        return
        [
            new(Sharding.ShardPlaceholder, shard.ToString(CultureInfo.InvariantCulture)),
            new(Sharding.ZonePlaceholder, zones?.GetZone(shard) ?? ""),
            new(Sharding.ZoneIndexPlaceholder, zones?.GetIndexInZone(shard).ToString(CultureInfo.InvariantCulture) ?? ""),
        ];
    }

    /// <summary>The feature that makes Prometheus 2 expand variables in external labels. Prometheus 3 always expands them.</summary>
    public const string ExpandFeature = "expand-external-labels";

    public static string RenderText(ConfigMapping configuration, int shard, SpecNode spec) =>
        ConfigWriter.Write(ExpandForShard(configuration, shard, spec));

    private static ConfigNode ReplacePlaceholders(ConfigNode node, Replacement[] replacements) =>
        node switch
        {
            ConfigMapping mapping => ReplaceInMapping(mapping, replacements),
            ConfigSequence sequence => new ConfigSequence(sequence.Select(child => ReplacePlaceholders(child, replacements))),
            ConfigScalar scalar when scalar.Text.Contains("$(", StringComparison.Ordinal) => ReplaceInScalar(scalar, replacements),
            _ => node,
        };

    private static ConfigMapping ReplaceInMapping(ConfigMapping mapping, Replacement[] replacements)
    {
        var expandedMapping = new ConfigMapping();
        foreach (var (key, child) in mapping)
        {
            expandedMapping.Add(key, ReplacePlaceholders(child, replacements));
        }

        return expandedMapping;
    }

    private static ConfigScalar ReplaceInScalar(ConfigScalar scalar, Replacement[] replacements)
    {
        var expandedText = scalar.Text;
        foreach (var (placeholder, value) in replacements)
        {
            expandedText = expandedText.Replace(placeholder, value, StringComparison.Ordinal);
        }

        return new ConfigScalar(expandedText, isText: true);
    }

    private readonly record struct Replacement(string Placeholder, string Value);
}
