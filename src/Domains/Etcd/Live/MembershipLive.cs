using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>etcd's own list of members.</summary>
public sealed record MembershipLive(ulong ClusterId, ImmutableArray<MemberEntry> Entries)
{
    public MembershipLive Without(ulong memberId) => this with { Entries = Entries.RemoveAll(entry => entry.Id == memberId) };
}

/// <summary>A member's own list where it is another one than what its peers give.</summary>
/// <param name="List">Null where it serves reads and did not give its list.</param>
public sealed record OtherListLive(int Index, MembershipLive? List);

/// <summary>An entry of etcd's member list. <paramref name="Name"/> is empty until the member has started once.</summary>
public sealed record MemberEntry(ulong Id, string Name, string PeerUrl, bool IsLearner)
{
    public bool Started => Name.Length > 0;

    /// <summary>The member's client URLs, separated by commas. Requested for foreign members only.</summary>
    [JsonIgnore]
    public string ClientUrls { get; init; } = "";
}
