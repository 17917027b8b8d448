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

    private const string SignatureVersionPrefix = "v1,";
    private const string TokenPrefix = "whsec_";

    /// <returns>The decoded key, or null if the secret is not a signing token.</returns>
    public static byte[]? DecodeKey(string secret)
    {
        if (!secret.StartsWith(TokenPrefix, StringComparison.Ordinal))
        {
            return null;
        }

        var key = new byte[secret.Length];
        return Convert.TryFromBase64String(secret[TokenPrefix.Length..], key, out var length) && length > 0 ? key[..length] : null;
    }

    /// <summary>
    /// Returns true if the request's signature matches any of the keys. The sender and the receiver can each have several keys during a key
    /// rotation.
    /// </summary>
    public static async Task<bool> VerifyAsync(
        HttpRequest request,
        ImmutableArray<byte[]> keys,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var id = FindSingleHeaderValue(request, IdHeader);
        var timestamp = FindSingleHeaderValue(request, TimestampHeader);
        var signatureHeader = FindSingleHeaderValue(request, SignatureHeader);
        if (string.IsNullOrEmpty(id) || signatureHeader is null || !IsRecentTimestamp(timestamp, now))
        {
            return false;
        }

        var digests = await WebhookDigest.ComputeHmacsAsync($"{id}.{timestamp}.", request.Body, keys, cancellationToken);
        var signatures = signatureHeader.Split(' ');
        var validSignatures = digests.Select(digest => SignatureVersionPrefix + Convert.ToBase64String(digest));
        return validSignatures.Any(expected => signatures.Any(actual => WebhookDigest.EqualsInFixedTime(expected, actual)));
    }

    /// <summary>Signs a request without a body, adding one signature per key.</summary>
    public static void Sign(HttpRequestMessage request, string id, ImmutableArray<byte[]> keys, DateTimeOffset now)
    {
        var timestamp = now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        var payload = Encoding.UTF8.GetBytes($"{id}.{timestamp}.");
        request.Headers.Add(IdHeader, id);
        request.Headers.Add(TimestampHeader, timestamp);
        var signatures = keys.Select(key => SignatureVersionPrefix + Convert.ToBase64String(HMACSHA256.HashData(key, payload)));
        request.Headers.Add(SignatureHeader, string.Join(' ', signatures));
    }

    private static string? FindSingleHeaderValue(HttpRequest request, string headerName) =>
        request.Headers[headerName] is [var headerValue] ? headerValue : null;

    private static bool IsRecentTimestamp(string? timestamp, DateTimeOffset now) =>
        long.TryParse(timestamp, NumberStyles.None, CultureInfo.InvariantCulture, out var unixSeconds)
        && Math.Abs(now.ToUnixTimeSeconds() - unixSeconds) <= MaxAge.TotalSeconds;
}
