using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>Names of an Alertmanager's objects.</summary>
public sealed record AlertmanagerNames(ClusterKey Cluster) : ServerNames(Cluster)
{
    /// <summary>Shared by every Alertmanager of a namespace.</summary>
    public const string SharedService = "alertmanager-operated";

    /// <summary>Digest of the configuration that a Secret was written with.</summary>
    public const string DigestAnnotation = "gitops-operator.dev/files-digest";

    /// <summary>On the confirmed Secret: <see cref="AlertmanagerLive.KeptVersion"/>.</summary>
    public const string KeptVersionAnnotation = "gitops-operator.dev/kept-version";

    /// <summary>Folder in which a container has its silences and what it has sent.</summary>
    public const string DataFolder = "/alertmanager";

    public const int WebPort = 9093;
    public const int ClusterPort = 9094;

    private const string ClaimSuffix = "-db";

    /// <inheritdoc/>
    public override string GoverningService => SharedService;

    /// <summary>The StatefulSet.</summary>
    public string Set => AlertmanagerDocument.SetName(Cluster);

    /// <inheritdoc/>
    public override string Shard(int index) => Set;

    /// <summary>Secret with the configuration that pods read.</summary>
    public string Configuration => FilesApart ? $"{Set}-configuration" : $"{Set}-generated";

    /// <inheritdoc/>
    public override string Confirmed => $"{Set}-confirmed";

    public string ClaimTemplate => Set + ClaimSuffix;

    public string Pod(int ordinal) => Pod(0, ordinal);

    /// <summary>Returns whether an object's name can be that of a replica's claim.</summary>
    public static bool MayBeClaim(V1ObjectMeta claim) => claim.Name.Contains("-alertmanager-", StringComparison.Ordinal);
}
