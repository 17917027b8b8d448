using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Backups.Settings;

namespace GitOpsOperator.Domains.Etcd.Spec.Backups;

/// <summary>
/// The source of a cluster's initial data: a snapshot file on a PVC, a snapshot in an object store, or another running etcd cluster.
/// </summary>
/// <param name="Claim">The PVC in the cluster's namespace that holds the file. Null selects the cluster's own snapshot PVC.</param>
/// <param name="File">The name of the snapshot file. Empty if the data is copied from <see cref="Etcd"/>.</param>
public sealed record EtcdRestore([property: JsonPropertyName("Claim")] string? Claim, [property: JsonPropertyName("File")] string File)
{
    /// <summary>
    /// The object store that holds the snapshot, or null for other sources. If this is set, <see cref="File"/> is the object's full name.
    /// </summary>
    [JsonPropertyName("Store")]
    public ObjectStore? Store { get; init; }

    /// <summary>The running etcd cluster to take the snapshot from. Null if the snapshot already exists.</summary>
    [JsonPropertyName("Etcd")]
    public ExternalEtcd? Etcd { get; init; }

    public bool IsSameDataAs(EtcdRestore? other) => other is not null && WithoutCredentials == other.WithoutCredentials;

    private EtcdRestore WithoutCredentials =>
        this with
        {
            Store = Store is null ? null : Store with { Secret = null, Authorities = null },
            Etcd = Etcd is null ? null : Etcd with { Secret = null, RootPassword = null },
        };

    /// <param name="defaultClaim">The name of the cluster's own snapshot PVC.</param>
    public string Describe(string defaultClaim) =>
        this switch
        {
            { Etcd: { } external } => $"a copy of {external.Endpoint}",
            { Store: { } store } => $"{File} in bucket {store.Bucket}",
            _ => $"{File} on PVC {Claim ?? defaultClaim}",
        };

    /// <summary>
    /// Returns a key that identifies the restore source. The key's format must never change, because approval digests and an annotation on
    /// the restore pod contain the key.
    /// </summary>
    /// <param name="defaultClaim">The name of the cluster's own snapshot PVC.</param>
    public string GetStableKey(string defaultClaim)
    {
        if (Etcd is { } external)
        {
            return $"a copy of {external.Endpoint}";
        }

        return Store is { } store ? $"{File} of bucket {store.Bucket}" : $"{File} of claim {Claim ?? defaultClaim}";
    }
}

/// <summary>The connection settings for an external etcd cluster.</summary>
/// <param name="Endpoint">The URL of a member, or of a Service in front of the members.</param>
/// <param name="Secret">
/// The name of a Secret in the cluster's namespace with <c>tls.crt</c>, <c>tls.key</c> and <c>ca.crt</c>. Null for a plaintext connection.
/// </param>
public sealed record ExternalEtcd(
    [property: JsonPropertyName("Endpoint")] string Endpoint,
    [property: JsonPropertyName("Secret")] string? Secret
)
{
    /// <summary>The password with which a copy logs in as root. Null if the cluster needs none.</summary>
    [JsonPropertyName("RootPassword")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdPassword? RootPassword { get; init; }
}
