using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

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
        var replaced = (ConfigMapping)ReplacePlaceholders(configuration, GetPlaceholderValues(shard, spec));

        // Prometheus expands variables only in external labels. A relabeling rule would read ${POD_NAME} as an empty capture group.
        if (replaced["global"] is not ConfigMapping global || global["external_labels"] is not { } labels)
        {
            return replaced;
        }

        var labelsWithPodName = ReplacePlaceholders(labels, [(GlobalSection.PodNamePlaceholder, "${POD_NAME}")]);
        return replaced.With("global", global.With("external_labels", labelsWithPodName));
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

    private static (string Placeholder, string Value)[] GetPlaceholderValues(int shard, SpecNode spec)
    {
        var zones = ZoneShards.FromSpec(spec);
        return
        [
            (Sharding.ShardPlaceholder, shard.ToString(CultureInfo.InvariantCulture)),
            (Sharding.ZonePlaceholder, zones?.GetZone(shard) ?? ""),
            (Sharding.ZoneIndexPlaceholder, zones?.GetIndexInZone(shard).ToString(CultureInfo.InvariantCulture) ?? ""),
        ];
    }

    /// <summary>The feature that makes Prometheus 2 expand variables in external labels. Prometheus 3 always expands them.</summary>
    public const string ExpandFeature = "expand-external-labels";

    public static string RenderText(ConfigMapping configuration, int shard, SpecNode spec) =>
        ConfigWriter.Write(ExpandForShard(configuration, shard, spec));

    private static ConfigNode ReplacePlaceholders(ConfigNode node, (string Placeholder, string Value)[] values)
    {
        switch (node)
        {
            case ConfigMapping mapping:
                var replaced = new ConfigMapping();
                foreach (var (key, value) in mapping)
                {
                    replaced.Add(key, ReplacePlaceholders(value, values));
                }

                return replaced;
            case ConfigSequence sequence:
                return new ConfigSequence(sequence.Select(item => ReplacePlaceholders(item, values)));
            case ConfigScalar scalar when scalar.Text.Contains("$(", StringComparison.Ordinal):
                return new ConfigScalar(
                    values.Aggregate(scalar.Text, (text, pair) => text.Replace(pair.Placeholder, pair.Value, StringComparison.Ordinal)),
                    isText: true
                );
            default:
                return node;
        }
    }
}
