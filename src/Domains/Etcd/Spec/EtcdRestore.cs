using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The snapshot that a cluster begins with: a file, an object, or one of another etcd that is taken for it.</summary>
/// <param name="Claim">The claim that it is on, in the cluster's namespace; null: the cluster's own claim of snapshots.</param>
/// <param name="File">Its name there; empty where it is taken of an <see cref="Etcd"/>.</param>
public sealed record EtcdRestore(string? Claim, string File)
{
    /// <summary>It is an object in here, and <see cref="File"/> its whole name; null where it is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdObjectStore? Store { get; init; }

    /// <summary>The etcd that it is taken of; null where it is there already.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OtherEtcd? Etcd { get; init; }

    /// <summary>Whether the data is the same, by whatever credentials it is reached.</summary>
    public bool IsSameDataAs(EtcdRestore? other) => other is not null && WithoutAccess == other.WithoutAccess;

    private EtcdRestore WithoutAccess =>
        this with
        {
            Store = Store is null ? null : Store with { Secret = null, Authorities = null },
            Etcd = Etcd is null ? null : Etcd with { Secret = null },
        };

    /// <summary>What it is and where, in words.</summary>
    /// <param name="own">The cluster's own claim of snapshots.</param>
    public string Describe(string own)
    {
        if (Etcd is { } other)
        {
            return $"a copy of {other.Endpoint}";
        }

        return Store is { } store ? $"{File} of bucket {store.Bucket}" : $"{File} of claim {Claim ?? own}";
    }
}

/// <summary>An etcd of anybody's.</summary>
/// <param name="Endpoint">URL of a member, or of a Service in front of them.</param>
/// <param name="Secret">
/// Secret of the cluster's namespace with <c>tls.crt</c>, <c>tls.key</c> and <c>ca.crt</c> to connect with; null for plain text.
/// </param>
public sealed record OtherEtcd(string Endpoint, string? Secret);
