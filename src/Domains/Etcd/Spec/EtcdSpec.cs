using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// The desired state of an etcd cluster as declared in Git. The cluster's record ConfigMap stores the spec as JSON, using the
/// System.Text.Json defaults.
/// </summary>
public sealed record EtcdSpec
{
    public const string DefaultImageRepository = "gcr.io/etcd-development/etcd";

    /// <summary>The desired number of voting members, from 1 to 7 (etcd FAQ, "What is maximum cluster size?").</summary>
    [JsonPropertyName("Size")]
    public required int Size { get; init; }

    [JsonPropertyName("Version")]
    public required EtcdVersion Version { get; init; }

    [JsonPropertyName("ImageRepository")]
    public string ImageRepository { get; init; } = DefaultImageRepository;

    /// <summary>The image's tag, digest and binary path. Null if the image follows the official etcd conventions.</summary>
    [JsonPropertyName("ImageDetails")]
    public EtcdImage? ImageDetails { get; init; }

    /// <summary>The full image reference for the etcd container.</summary>
    [JsonIgnore]
    public string Image
    {
        get
        {
            var tag = ImageDetails?.Tag ?? $"v{Version}";
            var digestSuffix = ImageDetails?.Digest is { } digest ? $"@{digest}" : "";
            return $"{ImageRepository}:{tag}{digestSuffix}";
        }
    }

    [JsonPropertyName("Storage")]
    public required MemberStorage Storage { get; init; }

    [JsonPropertyName("Resources")]
    public ResourceRequirements Resources { get; init; } = ResourceRequirements.None;

    [JsonPropertyName("Options")]
    public EtcdOptions Options { get; init; } = EtcdOptions.None;

    /// <summary>The placement and other settings of the members' pods.</summary>
    [JsonPropertyName("Pods")]
    public PodSettings Pods { get; init; } = PodSettings.None;

    /// <summary>The settings of the client Service. Null selects the defaults.</summary>
    [JsonPropertyName("ClientService")]
    public ClientServiceSettings? ClientService { get; init; }

    /// <summary>The allowed clients, as a JSON list of NetworkPolicy peers. Null leaves the decision to the namespace.</summary>
    [JsonPropertyName("Clients")]
    public string? Clients { get; init; }

    /// <summary>The TLS settings. Null if connections use plaintext.</summary>
    [JsonPropertyName("Tls")]
    public EtcdTls? Tls { get; init; }

    /// <summary>The users and roles. Null if authentication is disabled and every client has full access.</summary>
    [JsonPropertyName("Auth")]
    public EtcdAuth? Auth { get; init; }

    /// <summary>The settings for scheduled snapshots. If null, snapshots are taken only on request and before version changes.</summary>
    [JsonPropertyName("Backup")]
    public BackupSettings? Backup { get; init; }

    /// <summary>The defragmentation schedule. If null, members are defragmented only near the storage quota.</summary>
    [JsonPropertyName("Maintenance")]
    public CronSchedule? Maintenance { get; init; }

    /// <summary>Whether the operator must never compact the key history, even if etcd rejects writes.</summary>
    [JsonPropertyName("KeepHistory")]
    public bool KeepHistory { get; init; }

    /// <summary>The source of the cluster's initial data. Null if the cluster starts empty.</summary>
    [JsonPropertyName("Restore")]
    public EtcdRestore? Restore { get; init; }

    /// <summary>The running external etcd cluster to import. Null if no import is requested.</summary>
    [JsonPropertyName("ImportFrom")]
    public ExternalEtcd? ImportFrom { get; init; }

    /// <summary>The number of snapshots to keep.</summary>
    [JsonIgnore]
    public int KeptSnapshots => Backup?.Keep ?? BackupSettings.MinKept;

    /// <summary>
    /// The time for which a member may be unresponsive before it is considered lost. Null selects the value in the operator's
    /// configuration.
    /// </summary>
    [JsonPropertyName("Grace")]
    public TimeSpan? Grace { get; init; }

    /// <summary>Whether the operator only observes the cluster and reports its status, without making changes.</summary>
    [AlwaysStored]
    [JsonPropertyName("Suspend")]
    public bool Suspend { get; init; }

    /// <summary>Whether all members are stopped. Their volumes are kept.</summary>
    [JsonPropertyName("Hibernate")]
    public bool Hibernate { get; init; }

    /// <summary>Whether drift is corrected or only reported. Null selects the mode in the repository's configuration.</summary>
    [AlwaysStored]
    [JsonPropertyName("Mode")]
    public DriftMode? Mode { get; init; }

    /// <summary>
    /// Whether a tombstone annotation in Git may delete the cluster. Deletion requires both this setting and the annotation. Removing the
    /// manifest leaves the cluster running.
    /// </summary>
    [JsonPropertyName("MayBeDeleted")]
    public bool MayBeDeleted { get; init; }

    /// <summary>Whether the volumes are deleted with the cluster. By default they are kept.</summary>
    [JsonPropertyName("DeleteVolumes")]
    public bool DeleteVolumes { get; init; }

    /// <summary>The policy that determines when members are restarted.</summary>
    [JsonPropertyName("RolloutPolicy")]
    public RolloutPolicy RolloutPolicy { get; init; }
}
