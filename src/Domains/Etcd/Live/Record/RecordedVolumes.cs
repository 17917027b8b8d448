using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>
/// The members and volumes that the operator deletes because of a tombstone annotation (deletion request). The operator records the names
/// before the deletion starts, because deleted objects cannot be listed.
/// </summary>
/// <param name="Volumes">The members' PVCs. Empty if the PVCs are kept.</param>
public sealed record DeletedCluster(
    [property: JsonPropertyName("Members")] ValueList<string> Members,
    [property: JsonPropertyName("Volumes")] ValueList<string> Volumes
)
{
    /// <summary>True if the cluster is deleted because it has lost its data, and a new cluster will replace it.</summary>
    [JsonPropertyName("BeginsAnew")]
    public bool IsRecreated { get; init; }
}

/// <summary>
/// The side of a diverged (split-brain) cluster that a user has chosen to discard. The operator deletes the data of the members on this
/// side.
/// </summary>
/// <param name="KeptIds">
/// The etcd IDs of the members on the side that is kept, in ascending order. Empty if that side's member list could not be read.
/// </param>
public sealed record DiscardedHistory(
    [property: JsonPropertyName("Kept")] ValueList<ulong> KeptIds,
    [property: JsonPropertyName("Members")] ValueList<MemberVolume> Members
);

/// <summary>The volumes that contain the data of replaced members.</summary>
public sealed record RetainedVolumes([property: JsonPropertyName("Members")] ValueList<MemberVolume> Members);

/// <summary>The data volume of one member.</summary>
/// <param name="ClaimUid">The UID of the member's PVC, or null for ephemeral storage.</param>
public sealed record MemberVolume(
    [property: JsonPropertyName("Index")] int Index,
    [property: JsonPropertyName("ClaimUid")] string? ClaimUid
)
{
    /// <summary>
    /// Returns whether this volume belongs to the specified member. The operator never reuses indexes, but a user can create another PVC
    /// with the same name. This method therefore also compares the PVC's UID.
    /// </summary>
    public bool BelongsTo(MemberLive member) => member.Index == Index && (member.Claim is null || member.Claim.Uid == ClaimUid);
}
