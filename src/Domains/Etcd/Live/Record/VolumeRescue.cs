using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>The progress of replacing running members whose PVCs were deleted or lost.</summary>
/// <param name="Voters">The number of voters to maintain. It differs from <c>spec.size</c> while a change of the size is pending.</param>
/// <param name="Snapshot">The logical name of the snapshot that precedes the replacements.</param>
public sealed record VolumeRescue(
    [property: JsonPropertyName("Voters")] int Voters,
    [property: JsonPropertyName("Snapshot")] string Snapshot
)
{
    /// <summary>True if the snapshot has been saved or has failed. The operator makes only one attempt.</summary>
    [JsonPropertyName("HasSnapshotEnded")]
    public bool HasSnapshotEnded { get; init; }

    /// <summary>True if pod anti-affinity leaves no node for an extra member, so an old member must leave before a new one joins.</summary>
    [JsonPropertyName("RemovesFirst")]
    public bool RemovesFirst { get; init; }
}
