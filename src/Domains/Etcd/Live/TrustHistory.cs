using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// What is remembered of authorities beside the list of those that are trusted, in an annotation of each Secret that has such a list. The
/// operator's own Secret is always the first to be written; the others have copies for when it is lost.
/// </summary>
internal sealed record TrustHistory
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    };

    /// <summary>When the Secret was written, by the operator's clock.</summary>
    public DateTimeOffset Written { get; init; }

    /// <summary>The value of <c>spec.tls.rotate</c> that was last carried out. Null if there was none.</summary>
    public string? Rotation { get; init; }

    /// <summary>When each former authority was replaced that is still trusted, by the id of its key.</summary>
    public ImmutableSortedDictionary<string, DateTimeOffset>? Replaced { get; init; }

    /// <summary>Ids of the keys that are trusted no more, while members that were not restarted yet still trust them.</summary>
    public string[]? Retired { get; init; }

    public static TrustHistory FromAuthority(AuthorityLive authority, DateTimeOffset now) =>
        new()
        {
            Written = now,
            Rotation = authority.Rotation,
            Replaced = authority.Replaced.IsEmpty ? null : authority.Replaced,
            Retired = authority.Retired?.Split(','),
        };

    /// <summary>Returns null for a Secret without one, or with one that somebody has damaged.</summary>
    public static TrustHistory? Read(V1Secret secret)
    {
        if (secret.GetAnnotation(EtcdNames.TrustHistoryAnnotation) is not { } text)
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize<TrustHistory>(text, Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public override string ToString() => JsonSerializer.Serialize(this, Json);
}
