using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Names of a Prometheus' StatefulSets, as prometheus-operator gives them, and of what is named after those. All but the first have the
/// shard's number in it, so that a name which is good for one shard may be too long for several.
/// </summary>
internal static partial class ShardNames
{
    /// <summary>Returns the name of a shard's StatefulSet; the first one has no number.</summary>
    public static string StatefulSet(ClusterKey cluster, int shard)
    {
        var first = $"{PrometheusMode.FromKey(cluster).Prefix}-{cluster.Name}";
        return shard == 0 ? first : string.Create(CultureInfo.InvariantCulture, $"{first}-shard-{shard}");
    }

    public static void Check(Fields spec, SpecNode read, ClusterKey cluster)
    {
        var last = (int)Math.Clamp(read["shards"].WholeNumber ?? 1, 1, 1000) - 1;
        if (StatefulSetName.Fault(StatefulSet(cluster, last), cluster.Name) is { } fault)
        {
            spec.Warn("shards", $"{fault}, or fewer shards", DocumentRules.Name);
        }
    }

    /// <summary>Returns the object whose name is that of the first shard, a hyphen and a suffix. Null if there is none.</summary>
    public static OwnObject? FindObject(string suffix, SpecNode spec)
    {
        if (Further().Match(suffix) is { Success: true } shard)
        {
            var isThere = int.Parse(shard.Groups["number"].ValueSpan, CultureInfo.InvariantCulture) < (spec["shards"].WholeNumber ?? 1);
            return isThere ? new(FindingSeverity.Error, "spec.shards") : null;
        }

        // All but one are there only after a take-over, or with many monitors.
        if (!Secret().IsMatch(suffix))
        {
            return null;
        }

        return suffix == "confirmed" ? new(FindingSeverity.Error) : new(FindingSeverity.Warning);
    }

    [GeneratedRegex(@"\Ashard-(?<number>[1-9][0-9]{0,3})\z", RegexOptions.CultureInvariant)]
    private static partial Regex Further();

    [GeneratedRegex(@"\A(?:shard-[0-9]+-)?(?:confirmed(?:-[ab]-[0-9]+)?|configuration|jobs-[0-9]+)\z", RegexOptions.CultureInvariant)]
    private static partial Regex Secret();
}
