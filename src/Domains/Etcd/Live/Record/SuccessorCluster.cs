using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec.Backups;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>
/// A new cluster that is restored from a snapshot to replace an existing cluster. The operator stops the old members only after the restore
/// is complete, and it keeps their volumes.
/// </summary>
/// <param name="Incarnation">The value of <see cref="EtcdRecord.Incarnation"/> after the switch to the new cluster.</param>
/// <param name="Seed">The index of the new cluster's first member.</param>
/// <param name="Approval">
/// The digest of the change that a user approved. If the user withdraws the approval before the data is restored, the restore is canceled.
/// </param>
/// <param name="Accepted">The manifest from which the new cluster is created.</param>
public sealed record SuccessorCluster(
    [property: JsonPropertyName("Incarnation")] string Incarnation,
    [property: JsonPropertyName("Seed")] int Seed,
    [property: JsonPropertyName("Approval")] string Approval,
    [property: JsonPropertyName("Accepted")] AcceptedSpec Accepted
)
{
    /// <summary>
    /// The snapshot from which the new cluster starts. If the data comes from a surviving member (<see cref="Survivor"/>), the value is
    /// null until the operator has taken a snapshot of that member.
    /// </summary>
    [JsonPropertyName("From")]
    public EtcdRestore? From { get; init; }

    /// <summary>The index of the surviving member that provides the data, or null if an existing snapshot is used.</summary>
    [JsonPropertyName("Survivor")]
    public int? Survivor { get; init; }

    /// <summary>
    /// True if the new cluster is created to recover from quorum loss. The recovery is canceled if the old cluster regains quorum.
    /// </summary>
    [JsonPropertyName("OnlyWithoutQuorum")]
    public bool OnlyWithoutQuorum { get; init; }

    /// <summary>True if the new cluster's data has been restored, so that the old cluster can be stopped.</summary>
    [JsonPropertyName("IsRestored")]
    public bool IsRestored { get; init; }
}
