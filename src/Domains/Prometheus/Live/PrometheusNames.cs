using System.Globalization;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Names of a Prometheus' objects: those that prometheus-operator gives, so that volumes and series stay with whoever comes from there.
/// </summary>
public sealed record PrometheusNames(ClusterKey Cluster) : ServerNames(Cluster)
{
    /// <summary>Key of the configuration's Secret, and the file's name.</summary>
    public const string ConfigurationKey = "prometheus.yaml";

    public const int WebPort = 9090;

    private const string ShortRuleVolume = "rulefiles-";
    private const string ApartSuffix = "-configuration";

    /// <summary>The folder of the time series in a container.</summary>
    public const string DataFolder = "/prometheus";

    public PrometheusMode Mode => PrometheusMode.FromKey(Cluster);

    /// <summary>Shared by every Prometheus of a namespace that is run as the same.</summary>
    public override string GoverningService => Mode.GoverningService;

    private string Base => $"{Mode.Prefix}-{Cluster.Name}";

    /// <summary>StatefulSet of a shard; the first one has no number.</summary>
    public override string Shard(int index) => ShardNames.StatefulSet(Cluster, index);

    /// <summary>Secret with the configuration of a shard.</summary>
    public string Configuration(int shard) => FilesApart ? $"{Shard(shard)}{ApartSuffix}" : Shard(shard);

    /// <summary>The shard whose configuration a Secret's name stands for; null where it is none.</summary>
    public int? ConfigurationOf(string name)
    {
        if (!FilesApart)
        {
            return ShardOf(name);
        }

        return name.EndsWith(ApartSuffix, StringComparison.Ordinal) ? ShardOf(name[..^ApartSuffix.Length]) : null;
    }

    /// <summary>Secret with some of a shard's jobs.</summary>
    public string Jobs(int shard, int index) => string.Create(CultureInfo.InvariantCulture, $"{Shard(shard)}-jobs-{index}");

    /// <summary>Secret with the configuration that was last seen at work.</summary>
    public override string Confirmed => $"{Base}-confirmed";

    /// <summary>ConfigMap with rule files.</summary>
    public string Rules(int index) => FilesApart ? Numbered($"{Base}-rules-", index) : RuleFolder(index);

    /// <summary>Which ConfigMap with rule files a name stands for; null where it is none.</summary>
    public int? RulesOf(string name) => NumberOf(name, FilesApart ? $"{Base}-rules-" : $"{Base}-rulefiles-");

    /// <summary>Folder of a ConfigMap with rule files, whatever that is called: Prometheus knows alerts by it.</summary>
    public string RuleFolder(int index) => Numbered($"{Base}-rulefiles-", index);

    /// <summary>Volume of a ConfigMap with rule files: named like the folder, as long as Kubernetes takes that.</summary>
    public string RuleVolume(int index) =>
        RuleFolder(index) is { Length: <= VolumeName.MaxLength } name ? name : Numbered(ShortRuleVolume, index);

    /// <summary>Whether a volume is one of these.</summary>
    public bool IsRuleVolume(string volume) =>
        NumberOf(volume, $"{Base}-rulefiles-") is not null || NumberOf(volume, ShortRuleVolume) is not null;

    public string ClaimTemplate => $"{Base}-db";

    /// <summary>Whether an object's name can be that of a replica's claim: the claim template's, whoever gave it, and the pod's.</summary>
    public static bool MayBeClaim(V1ObjectMeta claim) =>
        (
            claim.Name.Contains($"-{PrometheusMode.Server.Prefix}-", StringComparison.Ordinal)
            || claim.Name.Contains($"-{PrometheusMode.Agent.Prefix}-", StringComparison.Ordinal)
        )
        && claim.Name.LastIndexOf('-') is var end and >= 0
        && int.TryParse(claim.Name.AsSpan(end + 1), NumberStyles.None, CultureInfo.InvariantCulture, out _);

    /// <summary>The shard that a StatefulSet's name stands for; null where it is not one of ours.</summary>
    public int? ShardOf(string name)
    {
        if (name == Base)
        {
            return 0;
        }

        var start = $"{Base}-shard-";
        return
            name.StartsWith(start, StringComparison.Ordinal)
            && int.TryParse(name.AsSpan(start.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            && index > 0
            && name == Shard(index)
            ? index
            : null;
    }

    private static string Numbered(string start, int index) => string.Create(CultureInfo.InvariantCulture, $"{start}{index}");

    private static int? NumberOf(string name, string start) =>
        name.StartsWith(start, StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(start.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        && name == Numbered(start, index)
            ? index
            : null;
}
