using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The validation rules that apply to an EtcdCluster in addition to <see cref="DocumentRules"/>.</summary>
public static class EtcdRules
{
    public static readonly Rule SizeRange = new("size-range", "An etcd cluster has 1 to 7 voting members.");
    public static readonly Rule SizeEven = new("size-even", "An even number of members tolerates no more failures than one member less.");
    public static readonly Rule EtcdVersionFormat = new(
        "etcd-version",
        $"The version is a release of etcd in three numbers, such as {EtcdReleases.Recommended}."
    );
    public static readonly Rule EtcdRelease = new(
        "etcd-release",
        "The operator knows the release, and the etcd project does not warn against it."
    );
    public static readonly Rule EtcdFlag = new("etcd-flag", "The flag exists in this release of etcd and accepts the value.");
    public static readonly Rule SingleMember = new(
        "single-member",
        "A single member tolerates no failure, and blocks the drain of its node."
    );
    public static readonly Rule StorageSize = new("storage-size", "A volume has room for etcd's log and for its data up to the quota.");
    public static readonly Rule NeverCompacted = new("never-compacted", "Without compaction etcd keeps every old value, until it is full.");
    public static readonly Rule MemoryRequest = new(
        "memory-request",
        "Pods without a memory request are killed first when a node runs out of memory."
    );
    public static readonly Rule ImageRepository = new(
        "image-repository",
        "The image's repository is named without tag and digest, which have fields of their own."
    );
    public static readonly Rule ImageVersion = new("image-version", "If the image's tag names an etcd version, it matches spec.version.");
    public static readonly Rule ClientService = new("client-service", "The client Service has a type that Kubernetes supports.");
    public static readonly Rule Tls = new("tls", "Connections are encrypted with certificates that the operator issues.");
    public static readonly Rule PlainText = new("plain-text", "Without TLS, anybody who reaches a member can read and write all data.");
    public static readonly Rule Auth = new("auth", "The users and roles are ones that etcd accepts and enforces.");
    public static readonly Rule Backup = new("backup", "The backup schedule is valid and fires, and there is a volume for the snapshots.");
    public static readonly Rule ObjectStore = new(
        "object-store",
        "An object store is given by its bucket, and by its URL unless it is Amazon S3."
    );
    public static readonly Rule Hibernate = new("hibernate", "Only a cluster with volumes can hibernate.");
    public static readonly Rule Maintenance = new("maintenance", "The defragmentation schedule is valid and fires.");
    public static readonly Rule Restore = new("restore", "A restore names a snapshot file on a claim, and the cluster has volumes.");
    public static readonly Rule Import = new(
        "import",
        "A cluster to be taken over is given by its URL, and all members use plain text between them during the takeover."
    );
    public static readonly Rule Grace = new("grace", "The grace period is a duration from 10 seconds to a day.");
    public static readonly Rule StorageContradiction = new(
        "storage-contradiction",
        "Storage is either a claim (size) or ephemeral, not both."
    );
    public static readonly Rule StorageClass = new("storage-class", "The storage class is a valid Kubernetes object name.");

    public static readonly Rule Mode = new("drift-mode", "The mode says what is done about drift: correct or report.");
    public static readonly Rule RolloutPolicy = new(
        "rollout-policy",
        "The rollout policy says when members are restarted: OnChange or Always."
    );
    public static readonly Rule DeletionPolicy = new(
        "deletion-policy",
        "A cluster is deleted only where its policy is Delete and a tombstone says so."
    );

    public static readonly Rule OwnedFlag = new("owned-flag", "Flags that this operator sets, or relies on, are not set by documents.");
    public static readonly Rule OptionValue = new("option-value", "An option has a value that etcd accepts.");
    public static readonly Rule OwnedPodField = new(
        "owned-pod-field",
        "A pod template does not set what the operator sets itself or has a field for."
    );
    public static readonly Rule PodMetadata = new(
        "pod-metadata",
        "Labels and annotations that this operator sets are not set by documents."
    );
    public static readonly Rule SpecSize = new(
        "spec-size",
        "A cluster's spec is at most 192 KiB, so that it fits into the cluster's record."
    );
    public static readonly Rule NoCounterpart = new(
        "no-counterpart",
        "A document of another operator has a field that this operator lacks or treats differently."
    );

    public static readonly ImmutableArray<Rule> All =
    [
        SizeRange,
        SizeEven,
        EtcdVersionFormat,
        EtcdRelease,
        EtcdFlag,
        SingleMember,
        StorageSize,
        NeverCompacted,
        MemoryRequest,
        ImageRepository,
        ImageVersion,
        ClientService,
        Tls,
        PlainText,
        Auth,
        Backup,
        ObjectStore,
        Maintenance,
        Hibernate,
        Restore,
        Import,
        Grace,
        StorageContradiction,
        StorageClass,
        Mode,
        RolloutPolicy,
        DeletionPolicy,
        OwnedFlag,
        OptionValue,
        OwnedPodField,
        PodMetadata,
        SpecSize,
        NoCounterpart,
    ];
}
