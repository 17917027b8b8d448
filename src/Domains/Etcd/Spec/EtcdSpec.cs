using System.Text.Json.Serialization;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>What git says of one etcd cluster. Serialises to JSON with System.Text.Json's defaults, for the record.</summary>
public sealed record EtcdSpec
{
    public const string DefaultImageRepository = "gcr.io/etcd-development/etcd";

    /// <summary>Voting members desired, 1 to 7 (etcd FAQ, "What is maximum cluster size?").</summary>
    public required int Size { get; init; }

    public required EtcdVersion Version { get; init; }

    public string ImageRepository { get; init; } = DefaultImageRepository;

    /// <summary>Null where the image is tagged as etcd's own are.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdImage? ImageDetails { get; init; }

    /// <summary>The image as containers name it.</summary>
    [JsonIgnore]
    public string Image =>
        $"{ImageRepository}:{ImageDetails?.Tag ?? $"v{Version}"}{(ImageDetails?.Digest is { } digest ? $"@{digest}" : "")}";

    public required EtcdStorage Storage { get; init; }

    public ResourceRequirements Resources { get; init; } = ResourceRequirements.None;

    public EtcdOptions Options { get; init; } = EtcdOptions.None;

    /// <summary>The placement and other settings of the members' pods.</summary>
    public EtcdPodSettings Pods { get; init; } = EtcdPodSettings.None;

    /// <summary>The Service that clients connect to; null where it is as the operator makes it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdClientService? ClientService { get; init; }

    /// <summary>Who may connect as a client, as the peers of a NetworkPolicy in JSON; null: everybody.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Clients { get; init; }

    /// <summary>How connections are encrypted; null where they are plain text.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdTls? Tls { get; init; }

    /// <summary>Who may read and write what; null where every client may do everything.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdAuth? Auth { get; init; }

    /// <summary>When snapshots are taken; null where only people ask for them, and changes of the version.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdBackup? Backup { get; init; }

    /// <summary>When members may be defragmented; null where only a full quota is a reason for it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdSchedule? Maintenance { get; init; }

    /// <summary>The snapshot that the cluster begins with; null where it begins empty.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdRestore? Restore { get; init; }

    /// <summary>The running cluster that this one takes over; null where it begins by itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OtherEtcd? ImportFrom { get; init; }

    /// <summary>So many snapshots are kept.</summary>
    [JsonIgnore]
    public int KeptSnapshots => Backup?.Keep ?? EtcdBackup.FewestKept;

    /// <summary>
    /// How long a member may be silent before it is taken for lost; null where the operator's configuration says it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpan? Grace { get; init; }

    /// <summary>While true the operator observes and reports, and changes nothing.</summary>
    public bool Suspend { get; init; }

    /// <summary>Its members are stopped, and their volumes kept, for as long as this is true.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Hibernate { get; init; }

    /// <summary>What is done about drift; null where the document leaves it to the repository's configuration.</summary>
    public DriftMode? Mode { get; init; }

    /// <summary>
    /// A tombstone in git may delete the cluster. Without it, and without a tombstone, a cluster outlives its document.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MayBeDeleted { get; init; }

    /// <summary>Whether the volumes are deleted with the cluster. By default they are kept.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool DeleteVolumes { get; init; }

    /// <summary>When members are restarted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RolloutPolicy RolloutPolicy { get; init; }
}

/// <summary>The storage of a member's data.</summary>
[JsonDerivedType(typeof(Persistent), "persistent")]
[JsonDerivedType(typeof(Ephemeral), "ephemeral")]
public abstract record EtcdStorage
{
    /// <summary>A claim per member that outlives its pod.</summary>
    public sealed record Persistent(Quantity Size, string? StorageClassName) : EtcdStorage;

    /// <summary>An emptyDir: a pod that is lost takes its member's data along, and the member is replaced.</summary>
    public sealed record Ephemeral : EtcdStorage;
}
