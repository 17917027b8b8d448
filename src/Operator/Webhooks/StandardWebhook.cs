using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Webhooks;

/// <summary>
/// Signs and verifies requests according to Standard Webhooks (github.com/standard-webhooks). The signature covers an ID and a timestamp,
/// so an old request cannot be replayed.
/// </summary>
internal static class StandardWebhook
{
    public const string IdHeader = "webhook-id";
    public const string TimestampHeader = "webhook-timestamp";
    public const string SignatureHeader = "webhook-signature";

    /// <summary>The maximum difference between the sender's timestamp and the local clock, in either direction.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);

    private const string Version = "v1,";
    private const string TokenBeginning = "whsec_";

    /// <returns>The decoded key, or null if the secret is not a signing token.</returns>
    public static byte[]? KeyOf(string secret)
    {
        if (!secret.StartsWith(TokenBeginning, StringComparison.Ordinal))
        {
            return null;
        }

        var key = new byte[secret.Length];
        return Convert.TryFromBase64String(secret[TokenBeginning.Length..], key, out var length) && length > 0 ? key[..length] : null;
    }

    /// <summary>
    /// Returns true if the request's signature matches any of the keys. The sender and the receiver can each have several keys during a key
    /// rotation.
    /// </summary>
    public static async Task<bool> FitsAsync(
        HttpRequest request,
        ImmutableArray<byte[]> keys,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (
            request.Headers[IdHeader] is not [{ Length: > 0 } id]
            || request.Headers[TimestampHeader] is not [{ } sent]
            || request.Headers[SignatureHeader] is not [{ } given]
            || !long.TryParse(sent, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            || Math.Abs(now.ToUnixTimeSeconds() - seconds) > MaxAge.TotalSeconds
        )
        {
            return false;
        }

        var digests = await WebhookDigest.ComputeAsync($"{id}.{sent}.", request.Body, keys, cancellationToken);
        var signatures = given.Split(' ');
        return digests.Any(digest =>
            signatures.Any(signature => WebhookDigest.IsSame(Version + Convert.ToBase64String(digest), signature))
        );
    }

    /// <summary>Signs a request without a body, adding one signature per key.</summary>
    public static void Sign(HttpRequestMessage request, string id, ImmutableArray<byte[]> keys, DateTimeOffset now)
    {
        var sent = now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        var signed = Encoding.UTF8.GetBytes($"{id}.{sent}.");
        request.Headers.Add(IdHeader, id);
        request.Headers.Add(TimestampHeader, sent);
        request.Headers.Add(
            SignatureHeader,
            string.Join(' ', keys.Select(key => Version + Convert.ToBase64String(HMACSHA256.HashData(key, signed))))
        );
    }
}
