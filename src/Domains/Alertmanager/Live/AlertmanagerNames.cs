using System.Text.Json.Serialization;
using GitOpsOperator.Monitoring.Rendering;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

public sealed record AlertmanagerNames(ClusterKey Cluster) : ServerNames(Cluster)
{
    /// <summary>The governing Service that all Alertmanagers in a namespace share.</summary>
    public const string SharedService = "alertmanager-operated";

    public const string DigestAnnotation = ServerObjects.DigestAnnotation;

    /// <summary>
    /// The annotation that stores <see cref="AlertmanagerLive.KeptVersion"/>. The annotation is set on the Secret with the last known good
    /// configuration.
    /// </summary>
    public const string KeptVersionAnnotation = "gitops-operator.dev/kept-version";

    /// <summary>The directory in which Alertmanager stores its silences and notification log.</summary>
    public const string DataFolder = "/alertmanager";

    public const string SilencesKey = "silences.json";

    public const int WebPort = 9093;
    public const int ClusterPort = 9094;

    private const string ClaimSuffix = "-db";

    public override string GoverningService => SharedService;

    public string Set => AlertmanagerManifest.GetStatefulSetName(Cluster);

    public override string GetShardName(int index) => Set;

    [JsonIgnore]
    public override OtherOperator Upstream => UpstreamSets.DescribeOperator("v1", "Alertmanager", "alertmanagers");

    public override string GetSecretName(int shard) => UsesSeparateFileNames ? $"{Set}-configuration" : $"{Set}-generated";

    public override string ConfirmedSecret => $"{Set}-confirmed";

    /// <summary>The Secret that holds the silences while a takeover restarts the only replica. It is empty afterward.</summary>
    public string Silences => $"{Set}-silences";

    public override string Application => "alertmanager";

    public override string ClaimTemplate => Set + ClaimSuffix;

    public string GetPodName(int ordinal) => GetPodName(0, ordinal);

    public static bool MayBeClaim(V1ObjectMeta claim) => claim.Name.Contains("-alertmanager-", StringComparison.Ordinal);
}
