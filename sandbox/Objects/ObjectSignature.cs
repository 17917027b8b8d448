using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace GitOpsOperator.Sandbox.Objects;

/// <summary>
/// Verifies AWS Signature Version 4, as described in "Authenticating Requests: Using the Authorization Header" in the Amazon S3
/// documentation.
/// </summary>
internal static class ObjectSignature
{
    private const string Algorithm = "AWS4-HMAC-SHA256";

    /// <returns>The S3 error code, or null if the signature is valid.</returns>
    public static string? FindError(HttpRequest request, string keyId, string secret)
    {
        var header = request.Headers.Authorization.ToString();
        if (!header.StartsWith(Algorithm + " ", StringComparison.Ordinal))
        {
            return "AccessDenied";
        }

        var parts = header[Algorithm.Length..]
            .Split(',', StringSplitOptions.TrimEntries)
            .Select(part => part.Split('=', 2))
            .Where(part => part.Length == 2)
            .ToDictionary(part => part[0], part => part[1], StringComparer.Ordinal);
        if (
            !parts.TryGetValue("Credential", out var credential)
            || !parts.TryGetValue("SignedHeaders", out var signed)
            || !parts.TryGetValue("Signature", out var signature)
            || credential.Split('/') is not [var id, var date, var region, var service, var end]
        )
        {
            return "AuthorizationHeaderMalformed";
        }

        if (id != keyId)
        {
            return "InvalidAccessKeyId";
        }

        var key = new[] { date, region, service, end }.Aggregate(Encoding.UTF8.GetBytes("AWS4" + secret), (before, part) =>
            HMACSHA256.HashData(before, Encoding.UTF8.GetBytes(part))
        );
        var text = string.Join(
            '\n',
            Algorithm,
            request.Headers["x-amz-date"].ToString(),
            $"{date}/{region}/{service}/{end}",
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Canonical(request, signed))))
        );
        return Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text))) == signature
            ? null
            : "SignatureDoesNotMatch";
    }

    private static string Canonical(HttpRequest request, string signed)
    {
        var target = request.HttpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?', 2);
        var query = (target.Length > 1 ? target[1] : "")
            .Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(pair => pair.Contains('=', StringComparison.Ordinal) ? pair : pair + "=")
            .Order(StringComparer.Ordinal);
        var headers = signed.Split(';').Select(name => string.Create(CultureInfo.InvariantCulture, $"{name}:{request.Headers[name]}\n"));
        return string.Join(
            '\n',
            request.Method,
            target[0],
            string.Join('&', query),
            string.Concat(headers),
            signed,
            request.Headers["x-amz-content-sha256"].ToString()
        );
    }
}
