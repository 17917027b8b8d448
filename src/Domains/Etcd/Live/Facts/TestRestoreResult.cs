using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Settings;

namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>The result of a test restore, in which an isolated, single-member etcd server starts from a copy of a snapshot.</summary>
/// <param name="Seconds">The time from the start of the restore to the server's first response.</param>
public sealed record TestRestoreResult([property: JsonPropertyName("Seconds")] int Seconds)
{
    /// <summary>
    /// A summary of the data on the test server. Null if the query was rejected because the snapshot has authentication enabled.
    /// </summary>
    [JsonPropertyName("Content")]
    public TestRestoreContent? Content { get; init; }

    /// <summary>The number of keys according to the server's metrics, which need no user. Set only if there is no content.</summary>
    [JsonPropertyName("Keys")]
    public long? KeysInMetrics { get; init; }
}

/// <summary>A summary of the data that an etcd server reports.</summary>
/// <param name="Keys">The number of keys at that revision.</param>
public sealed record TestRestoreContent(
    [property: JsonPropertyName("By")] EtcdVersion Version,
    [property: JsonPropertyName("Revision")] long Revision,
    [property: JsonPropertyName("Keys")] long Keys
);

/// <summary>The JSON termination message of the container that verifies a snapshot.</summary>
/// <param name="Object">The snapshot's name in the object store, or null if the manifest specifies no object store.</param>
internal sealed record SnapshotVerification(
    [property: JsonPropertyName("Served")] TestRestoreResult TestRestore,
    [property: JsonPropertyName("Object")] string? Object
)
{
    /// <inheritdoc cref="KeptSnapshot.Store"/>
    [JsonPropertyName("Store")]
    public ObjectStore? Store { get; init; }

    /// <inheritdoc cref="StoredBackup.PruningError"/>
    [JsonPropertyName("PruningError")]
    public string? PruningError { get; init; }
}
