using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>An object store that speaks Amazon's S3, and what snapshots are kept in of it.</summary>
public sealed record EtcdObjectStore(string Bucket)
{
    /// <summary>What the names of all objects begin with; empty, or with a slash at its end.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>Null where the store has none, or the pod's surroundings say it.</summary>
    public string? Region { get; init; }

    /// <summary>Its URL; null for Amazon's own.</summary>
    public string? Endpoint { get; init; }

    /// <summary>
    /// The Secret of the cluster's namespace with <c>AWS_ACCESS_KEY_ID</c> and <c>AWS_SECRET_ACCESS_KEY</c>; null where the pod has an
    /// identity of its own.
    /// </summary>
    public string? Secret { get; init; }

    /// <summary>
    /// Certificates in PEM of the authorities that the store is trusted by, and no others; null for those of the operator's image.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Authorities { get; init; }

    /// <summary>Reads the field <c>s3</c> of a mapping; null where it names no bucket.</summary>
    internal static EtcdObjectStore? Read(SpecSection parent)
    {
        if (parent.GetSection("s3") is not { } store || store["bucket"].Text is not { } bucket)
        {
            return null;
        }

        var prefix = store["prefix"].Text ?? "";
        return new(bucket)
        {
            Prefix = prefix.Length == 0 || prefix.EndsWith('/') ? prefix : prefix + "/",
            Region = store["region"].Text,
            Endpoint = store["endpoint"].Text,
            Secret = store["credentialsSecret"].Text,
            Authorities = store["caBundle"].Text,
        };
    }
}
