using System.Globalization;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// The configuration as the pods of one shard read it. Upstream has a sidecar replace placeholders in each pod; here the shard's number is
/// put in beforehand, and Prometheus itself puts the pod's name into its external labels
/// (<c>${POD_NAME}</c>; version 2 needs the feature <c>expand-external-labels</c>).
/// </summary>
public static class ShardConfiguration
{
    /// <param name="spec">Of the Prometheus, which may say in which zone a shard is.</param>
    public static ConfigMapping ForShard(ConfigMapping configuration, int shard, SpecNode spec) =>
        (ConfigMapping)Replace(configuration, ValuesOf(shard, spec));

    /// <summary>The same for a text that was written with placeholders. One that stands alone stays text, as a number would not.</summary>
    public static string ForShard(string text, int shard, SpecNode spec) =>
        ValuesOf(shard, spec)
            .Aggregate(
                text,
                (all, one) =>
                    all.Replace($": {one.Placeholder}\n", $": \"{one.Value}\"\n", StringComparison.Ordinal)
                        .Replace(one.Placeholder, one.Value, StringComparison.Ordinal)
            );

    private static (string Placeholder, string Value)[] ValuesOf(int shard, SpecNode spec)
    {
        var zones = ZoneShards.FromSpec(spec);
        return
        [
            (Sharding.ShardPlaceholder, shard.ToString(CultureInfo.InvariantCulture)),
            (Sharding.ZonePlaceholder, zones?.ZoneOf(shard) ?? ""),
            (Sharding.PlacePlaceholder, zones?.PlaceOf(shard).ToString(CultureInfo.InvariantCulture) ?? ""),
            (GlobalSection.PodNamePlaceholder, "${POD_NAME}"),
        ];
    }

    /// <summary>Prometheus 2 expands variables in external labels only with this feature; version 3 always does.</summary>
    public const string ExpandFeature = "expand-external-labels";

    /// <summary>The file that the shard's pods read.</summary>
    public static string TextOf(ConfigMapping configuration, int shard, SpecNode spec) =>
        ConfigWriter.Write(ForShard(configuration, shard, spec));

    private static ConfigNode Replace(ConfigNode node, (string Placeholder, string Value)[] values)
    {
        switch (node)
        {
            case ConfigMapping mapping:
                var replaced = new ConfigMapping();
                foreach (var (key, value) in mapping)
                {
                    replaced.Add(key, Replace(value, values));
                }

                return replaced;
            case ConfigSequence sequence:
                return new ConfigSequence(sequence.Select(item => Replace(item, values)));
            case ConfigScalar scalar when scalar.Text.Contains("$(", StringComparison.Ordinal):
                return new ConfigScalar(
                    values.Aggregate(scalar.Text, (text, one) => text.Replace(one.Placeholder, one.Value, StringComparison.Ordinal)),
                    isText: true
                );
            default:
                return node;
        }
    }
}
