using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec.Backups;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>
/// A planned change to the etcd cluster. The operator saves the planned change in the cluster's record ConfigMap before making the change.
/// </summary>
[JsonDerivedType(typeof(Bootstrap), "bootstrap")]
[JsonDerivedType(typeof(Add), "add")]
[JsonDerivedType(typeof(Remove), "remove")]
[JsonDerivedType(typeof(Update), "update")]
public abstract record EtcdIntent([property: JsonPropertyName("Index")] int Index)
{
    /// <summary>
    /// True if the change repairs the cluster while the rollout of the accepted manifest is postponed. The member then runs the previous
    /// manifest, with only those pending settings that may cure the problem.
    /// </summary>
    [JsonPropertyName("IsRepair")]
    public bool IsRepair { get; init; }

    /// <summary>
    /// Allows the cluster's first member to start with an empty volume and the initial cluster state <c>new</c>. The operator clears this
    /// intent once it has recorded the etcd cluster ID.
    /// </summary>
    public sealed record Bootstrap(int Index) : EtcdIntent(Index)
    {
        /// <summary>
        /// The UID of the first member's PVC, if that member never started and is being recreated. Null otherwise. The operator may delete
        /// this PVC, so the UID must never identify a PVC that has held other etcd data.
        /// </summary>
        [JsonPropertyName("EmptyClaim")]
        public string? EmptyClaim { get; init; }

        /// <summary>The snapshot from which the first member starts, or null if the member starts empty.</summary>
        [JsonPropertyName("From")]
        public EtcdRestore? From { get; init; }

        /// <summary>
        /// True if the snapshot has been restored to the first member's volume. The member never starts before the restore is complete.
        /// </summary>
        [JsonPropertyName("IsRestored")]
        public bool IsRestored { get; init; }

        /// <summary>
        /// True if the first member has run while the operator could not query it. The operator keeps the member's volume, because the
        /// volume may contain data.
        /// </summary>
        [JsonPropertyName("HasRun")]
        public bool HasRun { get; init; }

        /// <summary>
        /// True if the member is the first member of a restored cluster that replaces an existing cluster. A user has approved the source
        /// of the restored data, so a subsequent commit cannot change that source.
        /// </summary>
        [JsonPropertyName("IsSuccessor")]
        public bool IsSuccessor { get; init; }
    }

    /// <summary>The operator adds the member as a learner and then promotes the learner to a voter.</summary>
    public sealed record Add(int Index) : EtcdIntent(Index);

    /// <summary>
    /// The member is removed. The operator deletes the member's Kubernetes objects and volume after the member has left the etcd member
    /// list.
    /// </summary>
    /// <param name="MemberId">The member's etcd ID, which prevents the removal of a different member with the same peer URL.</param>
    public sealed record Remove(
        int Index,
        [property: JsonPropertyName("MemberId")] ulong MemberId,
        [property: JsonPropertyName("Reason")] RemovalReason Reason
    ) : EtcdIntent(Index)
    {
        /// <summary>
        /// True if a user has approved replacing the member even though the member's node may recover. With this approval, the operator
        /// stops waiting for the kubelet to terminate the pod.
        /// </summary>
        [JsonPropertyName("GivenUp")]
        public bool GivenUp { get; init; }
    }

    /// <summary>
    /// The member's pod is recreated with the desired spec, and the member keeps its data. This intent records that the operator caused the
    /// downtime. If the member does not recover, the operator stops the rollout and does not replace the member.
    /// </summary>
    /// <param name="From">
    /// The etcd version that the member ran before the restart, or null if the member reported no version. Until the member responds again,
    /// the operator assumes that this version wrote the member's data.
    /// </param>
    public sealed record Update(int Index, [property: JsonPropertyName("From")] EtcdVersion? From = null) : EtcdIntent(Index)
    {
        /// <summary>
        /// The UID of an up-to-date pod that is restarted only to reestablish its peer connections. Null if the restart applies a spec
        /// change.
        /// </summary>
        [JsonPropertyName("Pod")]
        public string? Pod { get; init; }
    }
}

public enum RemovalReason
{
    Shrink = 0,

    Wiped = 1,

    /// <summary>The member has been unreachable for longer than the grace period, or has never joined the cluster.</summary>
    Lost = 2,

    /// <summary>
    /// The member has left the etcd member list, although the operator did not remove it. Only the member's Kubernetes objects remain.
    /// </summary>
    Departed = 3,

    /// <summary>
    /// The cluster's data has diverged (split brain), and a user has chosen to discard the side that includes this member.
    /// </summary>
    Discarded = 4,

    /// <summary>etcd has detected that the member's data differs from the data on which the other members agree.</summary>
    Corrupt = 5,

    /// <summary>The member is healthy, but its PVC was deleted or lost, so its data would not survive the deletion of its pod.</summary>
    Endangered = 6,
}
