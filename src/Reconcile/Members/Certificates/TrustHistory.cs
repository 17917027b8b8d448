using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>
/// The history of a cluster's CAs, stored in an annotation on each Secret that contains a trust bundle. The Secret of
/// <see cref="ICertificateNames.HistoryHolder"/> is always written first. The other Secrets hold copies in case that Secret is lost.
/// </summary>
public sealed record TrustHistory
{
    public const string Annotation = "gitops-operator.dev/trust-history";

    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    };

    /// <summary>The time at which the Secret was written, according to the operator's clock.</summary>
    [JsonPropertyName("written")]
    public DateTimeOffset WrittenAt { get; init; }

    /// <summary>The last value of <c>spec.tls.rotate</c> that was applied, or null if no rotation has been requested.</summary>
    [JsonPropertyName("rotation")]
    public string? Rotation { get; init; }

    /// <summary>The time at which each previous CA was replaced, by key ID. Contains only CAs that are still trusted.</summary>
    [JsonPropertyName("replaced")]
    public ImmutableSortedDictionary<string, DateTimeOffset>? Replaced { get; init; }

    /// <summary>
    /// The key IDs of CAs that were removed from the trust bundle. Members that have not restarted yet still trust these CAs.
    /// </summary>
    [JsonPropertyName("retired")]
    public string[]? Retired { get; init; }

    public static TrustHistory FromAuthority(AuthorityLive authority, DateTimeOffset now) =>
        new()
        {
            WrittenAt = now,
            Rotation = authority.Rotation,
            Replaced = authority.ReplacedAtByKeyId.IsEmpty ? null : authority.ReplacedAtByKeyId,
            Retired = authority.RetiredKeys.IsEmpty ? null : [.. authority.RetiredKeys.Keys],
        };

    public static TrustHistory? Read(V1Secret secret) => StoredJson.TryDeserialize<TrustHistory>(secret.GetAnnotation(Annotation), Json);

    public override string ToString() => JsonSerializer.Serialize(this, Json);
}
