using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Provides the StatefulSet names of a Prometheus and the names of related objects. The StatefulSet names match those of
/// prometheus-operator. Every shard after the first has a numeric suffix. A Prometheus name that is valid with one shard can therefore be
/// too long with several shards.
/// </summary>
internal static partial class ShardNames
{
    public static string GetStatefulSetName(ClusterKey cluster, int shard)
    {
        var baseName = $"{PrometheusMode.FromKey(cluster).Prefix}-{cluster.Name}";
        return shard == 0 ? baseName : string.Create(CultureInfo.InvariantCulture, $"{baseName}-shard-{shard}");
    }

    public static void WarnIfLastShardNameIsInvalid(Fields spec, SpecNode parsedSpec, ClusterKey cluster)
    {
        const int MaxCheckedShards = 1000;
        var shardCount = (int)Math.Clamp(parsedSpec["shards"].WholeNumber ?? 1, min: 1, MaxCheckedShards);
        var lastShard = shardCount - 1;
        if (StatefulSetName.FindError(GetStatefulSetName(cluster, lastShard), cluster.Name) is { } error)
        {
            spec.Warn("shards", $"{error}, or use fewer shards", ManifestRules.Name);
        }
    }

    /// <summary>
    /// Checks whether a name is reserved for one of the operator's own objects. The name to check is the name of the first StatefulSet
    /// followed by <c>-SUFFIX</c>. Returns a description of the operator's object, or null if the name is not reserved.
    /// </summary>
    public static OwnObject? FindReservedObject(string suffix, SpecNode spec)
    {
        if (ShardSuffixRegex().Match(suffix) is { Success: true } shardMatch)
        {
            var shardIndex = int.Parse(shardMatch.Groups["number"].ValueSpan, CultureInfo.InvariantCulture);
            var shardCount = spec["shards"].WholeNumber ?? 1;
            var shardExists = shardIndex < shardCount;
            return shardExists ? new(FindingSeverity.Error, "spec.shards") : null;
        }

        // Only the "confirmed" Secret always exists. The other Secrets exist only if the Prometheus was adopted from prometheus-operator or
        // has many monitors.
        if (!SecretSuffixRegex().IsMatch(suffix))
        {
            return null;
        }

        return suffix == "confirmed" ? new(FindingSeverity.Error) : new(FindingSeverity.Warning);
    }

    [GeneratedRegex(@"\Ashard-(?<number>[1-9][0-9]{0,3})\z", RegexOptions.CultureInvariant)]
    private static partial Regex ShardSuffixRegex();

    [GeneratedRegex(@"\A(?:shard-[0-9]+-)?(?:confirmed(?:-[ab]-[0-9]+)?|configuration|jobs-[0-9]+)\z", RegexOptions.CultureInvariant)]
    private static partial Regex SecretSuffixRegex();
}
