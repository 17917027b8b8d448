using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// The members and volumes that a tombstone deletes. They are recorded before deletion starts, because they cannot be listed afterward.
/// </summary>
/// <param name="Volumes">The members' PVCs. Empty if the PVCs are kept.</param>
public sealed record DeletedCluster(IReadOnlyList<string> Members, IReadOnlyList<string> Volumes)
{
    /// <summary>Whether the deleted cluster had already lost its data and is being replaced by a new cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool BeginsAnew { get; init; }

    public bool Equals(DeletedCluster? other) =>
        other is not null && Members.SequenceEqual(other.Members) && Volumes.SequenceEqual(other.Volumes) && BeginsAnew == other.BeginsAnew;

    public override int GetHashCode() => HashCode.Combine(Members.Count, Volumes.Count);
}

/// <summary>The discarded side of a cluster that has diverged into two histories. The data of its members is deleted.</summary>
/// <param name="Kept">
/// The etcd IDs of the members in the retained history, in ascending order. Empty if that member list could not be read.
/// </param>
public sealed record DiscardedHistory(IReadOnlyList<ulong> Kept, IReadOnlyList<MemberVolume> Members)
{
    public bool Equals(DiscardedHistory? other) =>
        other is not null && Kept.SequenceEqual(other.Kept) && Members.SequenceEqual(other.Members);

    public override int GetHashCode() => HashCode.Combine(Kept.Count, Members.Count);
}

/// <summary>The volumes that contain the data of replaced members.</summary>
public sealed record RetainedVolumes(IReadOnlyList<MemberVolume> Members)
{
    public bool Equals(RetainedVolumes? other) => other is not null && Members.SequenceEqual(other.Members);

    public override int GetHashCode() => Members.Count;
}

/// <summary>The data volume of one member.</summary>
/// <param name="ClaimUid">The UID of the member's PVC, or null for ephemeral storage.</param>
public sealed record MemberVolume(int Index, string? ClaimUid)
{
    /// <summary>
    /// Returns whether this volume belongs to a member. Indexes are never reused, but a user can create another PVC with the same name, so
    /// the UID is also compared.
    /// </summary>
    public bool IsOf(MemberLive member) => member.Index == Index && (member.Claim is null || member.Claim.Uid == ClaimUid);
}
