using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>
/// An externally managed cluster that is being imported. The operator's members join the cluster first, and then the original members
/// leave.
/// </summary>
/// <param name="Members">The original members that have not left yet.</param>
public sealed record ImportedCluster(
    [property: JsonPropertyName("From")] ExternalEtcd From,
    [property: JsonPropertyName("Members")] ValueList<ForeignMember> Members
)
{
    /// <summary>The etcd ID of the original member that is about to be removed, or null if no removal is pending.</summary>
    [JsonPropertyName("Leaving")]
    public ulong? Leaving { get; init; }

    /// <summary>
    /// True if a tombstone annotation (deletion request) has canceled the import. The operator removes its own members from the etcd
    /// cluster, and the original members remain.
    /// </summary>
    [JsonPropertyName("IsGivenBack")]
    public bool IsCanceled { get; init; }
}

/// <summary>An original member of an imported cluster, as listed by etcd. The operator identifies the member only by its ID.</summary>
/// <param name="ClientUrls">The comma-separated client URLs that the member advertises.</param>
public sealed record ForeignMember(
    [property: JsonPropertyName("Id")] ulong Id,
    [property: JsonPropertyName("Name")] string Name,
    [property: JsonPropertyName("PeerUrl")] string PeerUrl,
    [property: JsonPropertyName("ClientUrls")] string ClientUrls
);

/// <summary>The observed state of an imported cluster.</summary>
/// <param name="Members">
/// The original members in the etcd member list, excluding learners. If that list is unavailable, the last known members are used.
/// </param>
public sealed record ImportLive(ImmutableArray<ForeignMemberLive> Members)
{
    /// <summary>
    /// The reason why the imported cluster cannot be queried, or null if there is no error. The text has no trailing period.
    /// </summary>
    [JsonPropertyName("Fault")]
    public string? Error { get; init; }

    /// <summary>
    /// True if the operator will not query the imported cluster until the manifest is merged. For a pull request, the operator connects
    /// only to addresses that the operator configuration allows.
    /// </summary>
    [JsonPropertyName("IsAskedAfterMerge")]
    public bool IsQueriedAfterMerge { get; init; }

    /// <summary>True if the imported cluster lists its members only to an etcd user.</summary>
    [JsonPropertyName("NeedsUser")]
    public bool NeedsUser { get; init; }
}

/// <param name="Url">The client URL at which this specific member responds.</param>
public sealed record ForeignMemberLive(ForeignMember Member, string Url, EndpointLive Endpoint)
{
    [JsonIgnore]
    public ulong Id => Member.Id;

    [JsonIgnore]
    public EndpointStatus? Status => (Endpoint as EndpointLive.Reachable)?.Status;

    /// <summary>Whether the member responds with its expected ID and serves linearizable reads.</summary>
    [JsonIgnore]
    public bool IsHealthy => Status is { ServesLinearizableReads: true, IsLearner: false } status && status.MemberId == Id;

    [JsonIgnore]
    public bool IsUnresponsiveForLong => Endpoint is EndpointLive.Unreachable { IsBeyondGrace: true };
}
