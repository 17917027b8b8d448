using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>The etcd member list and the ID of the cluster that reported it.</summary>
public sealed record MembershipLive(ulong ClusterId, ImmutableArray<MemberEntry> Entries)
{
    public MembershipLive WithoutMember(ulong memberId) =>
        this with
        {
            Entries = Entries.RemoveAll(memberEntry => memberEntry.Id == memberId),
        };
}

/// <summary>The etcd member list as reported by a member that disagrees with its peers about the membership.</summary>
/// <param name="List">The etcd member list, or null if the member serves reads but did not return a list.</param>
public sealed record OtherListLive(int Index, MembershipLive? List);

/// <summary>An entry of etcd's member list. <paramref name="Name"/> is empty until the member has started once.</summary>
public sealed record MemberEntry(ulong Id, string Name, string PeerUrl, bool IsLearner)
{
    public bool Started => Name.Length > 0;

    /// <summary>The member's comma-separated client URLs. The operator uses them only for members of an imported cluster.</summary>
    [JsonIgnore]
    public string ClientUrls { get; init; } = "";
}
