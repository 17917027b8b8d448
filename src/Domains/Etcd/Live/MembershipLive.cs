using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>etcd's own list of members.</summary>
public sealed record MembershipLive(ulong ClusterId, ImmutableArray<MemberEntry> Entries)
{
    public MembershipLive Without(ulong memberId) => this with { Entries = Entries.RemoveAll(entry => entry.Id == memberId) };
}

/// <summary>A member's own list that differs from the list of its peers.</summary>
/// <param name="List">The list, or null if the member serves reads but did not return a list.</param>
public sealed record OtherListLive(int Index, MembershipLive? List);

/// <summary>An entry of etcd's member list. <paramref name="Name"/> is empty until the member has started once.</summary>
public sealed record MemberEntry(ulong Id, string Name, string PeerUrl, bool IsLearner)
{
    public bool Started => Name.Length > 0;

    /// <summary>The member's comma-separated client URLs. The operator uses them only for members of an imported cluster.</summary>
    [JsonIgnore]
    public string ClientUrls { get; init; } = "";
}
