using System.Text.Json.Serialization;
using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Reconcile.Objects.References;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Provides the names of the Kubernetes objects of a Prometheus. The names match those of prometheus-operator, so that users who migrate
/// keep their volumes and series.
/// </summary>
public sealed record PrometheusNames(ClusterKey Cluster) : ServerNames(Cluster)
{
    /// <summary>The key in the configuration Secret, which is also the file name.</summary>
    public const string ConfigurationKey = "prometheus.yaml";

    public const int WebPort = 9090;

    private const string ShortRuleVolume = "rulefiles-";
    private const string SeparateSuffix = "-configuration";

    public const string DataFolder = "/prometheus";

    public PrometheusMode Mode => PrometheusMode.FromKey(Cluster);

    /// <summary>The Service that all Prometheus instances of the same mode (server or agent) share within a namespace.</summary>
    public override string GoverningService => Mode.GoverningService;

    [JsonIgnore]
    public override OtherOperator Upstream =>
        Mode.IsAgent
            ? UpstreamSets.DescribeOperator("v1alpha1", "PrometheusAgent", "prometheusagents")
            : UpstreamSets.DescribeOperator("v1", "Prometheus", "prometheuses");

    private string BaseName => $"{Mode.Prefix}-{Cluster.Name}";

    public override string GetShardName(int index) => ShardNames.GetStatefulSetName(Cluster, index);

    public override string GetSecretName(int shard) =>
        UsesSeparateFileNames ? $"{GetShardName(shard)}{SeparateSuffix}" : GetShardName(shard);

    public override int? ParseSecretIndex(string name)
    {
        if (!UsesSeparateFileNames)
        {
            return ParseShardIndex(name);
        }

        return name.EndsWith(SeparateSuffix, StringComparison.Ordinal) ? ParseShardIndex(name[..^SeparateSuffix.Length]) : null;
    }

    public string GetJobSecret(int shard, int index) => string.Create(CultureInfo.InvariantCulture, $"{GetShardName(shard)}-jobs-{index}");

    /// <summary>The name of the Secret that stores the last known good files.</summary>
    public override string ConfirmedSecret => $"{BaseName}-confirmed";

    public string GetRuleMap(int index) => UsesSeparateFileNames ? WithIndex($"{BaseName}-rules-", index) : GetRuleFolder(index);

    /// <summary>Returns the index for the name of a rule ConfigMap, or null if the name does not match.</summary>
    public int? ParseRuleMapIndex(string name) => ParseIndex(name, UsesSeparateFileNames ? $"{BaseName}-rules-" : $"{BaseName}-rulefiles-");

    /// <summary>
    /// Returns the mount folder of a rule ConfigMap. Prometheus tracks alert state by path, so the folder is the same even if the ConfigMap
    /// has an alternative name.
    /// </summary>
    public string GetRuleFolder(int index) => WithIndex($"{BaseName}-rulefiles-", index);

    public string GetRuleVolume(int index) =>
        GetRuleFolder(index) is { Length: <= VolumeName.MaxLength } name ? name : WithIndex(ShortRuleVolume, index);

    public bool IsRuleVolume(string volume) =>
        ParseIndex(volume, $"{BaseName}-rulefiles-") is not null || ParseIndex(volume, ShortRuleVolume) is not null;

    public override string Application => Mode.Application;

    public override string ClaimTemplate => $"{BaseName}-db";

    /// <summary>
    /// Returns true if a PVC could belong to a replica. The name of such a PVC consists of an arbitrary template name followed by the pod
    /// name.
    /// </summary>
    public static bool MayBeReplicaClaim(V1ObjectMeta claim)
    {
        var hasPodPrefix =
            claim.Name.Contains($"-{PrometheusMode.Server.Prefix}-", StringComparison.Ordinal)
            || claim.Name.Contains($"-{PrometheusMode.Agent.Prefix}-", StringComparison.Ordinal);
        var ordinal = claim.Name.AsSpan(claim.Name.LastIndexOf('-') + 1);
        return hasPodPrefix && int.TryParse(ordinal, NumberStyles.None, CultureInfo.InvariantCulture, out _);
    }

    public override int? ParseShardIndex(string name)
    {
        if (name == BaseName)
        {
            return 0;
        }

        var shardIndex = ParseIndex(name, $"{BaseName}-shard-");
        var isAdditionalShard = shardIndex > 0 && name == GetShardName(shardIndex.Value);
        return isAdditionalShard ? shardIndex : null;
    }

    private static string WithIndex(string prefix, int index) => string.Create(CultureInfo.InvariantCulture, $"{prefix}{index}");

    private static int? ParseIndex(string name, string prefix)
    {
        if (!name.StartsWith(prefix, StringComparison.Ordinal))
        {
            return null;
        }

        var isNumber = int.TryParse(name.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var index);
        var isCanonicalName = isNumber && name == WithIndex(prefix, index);
        return isCanonicalName ? index : null;
    }
}
