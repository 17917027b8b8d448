using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>A change to etcd that the operator writes to the record before performing it.</summary>
[JsonDerivedType(typeof(Bootstrap), "bootstrap")]
[JsonDerivedType(typeof(Add), "add")]
[JsonDerivedType(typeof(Remove), "remove")]
[JsonDerivedType(typeof(Update), "update")]
public abstract record EtcdIntent(int Index)
{
    /// <summary>
    /// Allows the seed member to start with an empty volume and the initial cluster state <c>new</c>. The intent is cleared once the
    /// cluster ID is recorded.
    /// </summary>
    public sealed record Bootstrap(int Index) : EtcdIntent(Index)
    {
        /// <summary>
        /// The PVC UID of a seed member that never started and is being recreated, or null if there is no such PVC. This must never
        /// identify a PVC that has held other cluster data.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? EmptyClaim { get; init; }

        /// <summary>The snapshot from which the seed member starts, or null if it starts empty.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public EtcdRestore? From { get; init; }

        /// <summary>
        /// Whether the snapshot has been restored to the seed member's volume. The seed member never starts before the restore is complete.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsRestored { get; init; }

        /// <summary>
        /// Whether the seed member has run while the operator could not query it. Its volume may contain data and is therefore kept.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool HasRun { get; init; }

        /// <summary>
        /// Whether the seed member starts a new incarnation of a cluster that had data. A user has approved its initial data, so later
        /// manifests cannot change that data.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsSuccessor { get; init; }
    }

    /// <summary>The member joins as a learner and is promoted.</summary>
    public sealed record Add(int Index) : EtcdIntent(Index);

    /// <summary>The member is removed. Its Kubernetes objects and volume are deleted after etcd no longer lists it.</summary>
    /// <param name="MemberId">The member's etcd ID, which prevents the removal of a different member with the same peer URL.</param>
    public sealed record Remove(int Index, ulong MemberId, RemovalReason Reason) : EtcdIntent(Index)
    {
        /// <summary>
        /// Whether a user has approved replacing the member even though its node may return. The operator then stops waiting for a kubelet
        /// to terminate the pod.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool GivenUp { get; init; }
    }

    /// <summary>
    /// The member's pod is recreated with the desired spec and keeps its data. The intent records that the operator caused the downtime. If
    /// the member does not return, the operator therefore stops the rollout instead of replacing the member as lost.
    /// </summary>
    /// <param name="From">
    /// The version that the member ran before, or null if it did not report one. The member's data is assumed to have this version until
    /// the member responds again.
    /// </param>
    public sealed record Update(int Index, EtcdVersion? From = null) : EtcdIntent(Index)
    {
        /// <summary>
        /// The UID of an up-to-date pod that is restarted only to reestablish its peer connections. Null if the restart applies a spec
        /// change.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Pod { get; init; }
    }
}

public enum RemovalReason
{
    /// <summary>The desired size is smaller.</summary>
    Shrink,

    /// <summary>The member's data is gone.</summary>
    Wiped,

    /// <summary>The member has been unreachable beyond the grace period, or never joined.</summary>
    Lost,

    /// <summary>etcd no longer lists the member, although the operator did not remove it. Only its Kubernetes objects remain.</summary>
    Departed,

    /// <summary>The member's history diverges from the history that a user has chosen to keep.</summary>
    Discarded,

    /// <summary>etcd has detected that the member's data differs from the matching data of the other members.</summary>
    Corrupt,
}
