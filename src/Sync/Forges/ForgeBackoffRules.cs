using System.Security.Cryptography;
using GitOpsOperator.Specs.Values;
using GitOpsOperator.Sync.Backoffs;

namespace GitOpsOperator.Sync.Forges;

/// <summary>Translates between a Git provider's API and <see cref="ServerBackoffs"/>.</summary>
/// <param name="rateLimitHeaderPrefix">
/// The prefix of the provider's <c>remaining</c> and <c>reset</c> headers. The reset time is in seconds since the Unix epoch.
/// </param>
internal sealed class ForgeBackoffRules(ForgeOptions options, string rateLimitHeaderPrefix, TimeProvider time)
{
    private static readonly string[] TokenHeaders = ["Authorization", "PRIVATE-TOKEN"];
    private static readonly Backoff AfterRejectedToken = new(TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1));

    /// <summary>
    /// Providers apply rate limits per token or app installation. Repositories that use the same installation do not share authentication
    /// failures, because each repository has its own key and token.
    /// </summary>
    public ServerCall IdentifyCall(HttpRequestMessage request)
    {
        var server = options.Api.Authority;
        if (options.App is { } app)
        {
            var installationLogin = $"installation {app.Installation} of {app.Id}";
            return new(server, installationLogin, options.Repository, BackoffScope.Repository, AfterRejectedToken);
        }

        return new(server, HashToken(request), options.Repository, BackoffScope.Login, AfterRejectedToken);
    }

    /// <returns>The failure, or null if the next request needs no delay.</returns>
    public ServerFailure? FindFailure(HttpResponseMessage response, ReadOnlySpan<byte> body)
    {
        var host = options.Api.Host;
        var status = (int)response.StatusCode;
        var delay = GetRequestedDelay(response);

        // GitHub uses status 403 both for rate limits and for missing permissions.
        var isRateLimitAs403 = status == 403 && IndicatesRateLimit(delay, body);
        if (status == 429 || isRateLimitAs403)
        {
            return new(BackoffCause.RateLimited, $"exceeded the API rate limit for {host}", delay);
        }

        return status switch
        {
            401 => new(
                BackoffCause.LoginRejected,
                $"{host} rejected the token as invalid, expired or revoked. Write a valid token to the token file. "
                    + "You do not need to restart the operator"
            ),
            >= 500 => new(
                BackoffCause.ServerError,
                $"{host} returned a server error (HTTP {status}). The operator retries automatically",
                delay
            ),
            _ => null,
        };
    }

    public static ForgeException ToException(ActiveBackoff backoff, Exception? cause = null)
    {
        var kind = backoff.Failure.Cause switch
        {
            BackoffCause.RateLimited => ForgeErrorKind.RateLimited,
            BackoffCause.LoginRejected => ForgeErrorKind.Auth,
            BackoffCause.ServerError => ForgeErrorKind.Server,
            _ => ForgeErrorKind.Unreachable,
        };
        return new(kind, backoff.Failure.Message, backoff.Until, cause);
    }

    /// <summary>
    /// Returns the delay from the Retry-After header. Without that header, returns the time until the exhausted rate limit resets. Returns
    /// null if the response specifies neither.
    /// </summary>
    private TimeSpan? GetRequestedDelay(HttpResponseMessage response)
    {
        if (response.Headers.RetryAfter is { } retryAfter)
        {
            return retryAfter.Delta ?? (retryAfter.Date - time.GetUtcNow());
        }

        const long EndOfYear9999 = 253_402_300_800;
        var isExhausted = ReadRateLimitHeader(response, "remaining") == 0;
        var resetUnixSeconds = isExhausted ? ReadRateLimitHeader(response, "reset") : null;
        return resetUnixSeconds is > 0 and < EndOfYear9999
            ? DateTimeOffset.FromUnixTimeSeconds(resetUnixSeconds.Value) - time.GetUtcNow()
            : null;
    }

    private long? ReadRateLimitHeader(HttpResponseMessage response, string nameSuffix)
    {
        if (!response.Headers.TryGetValues(rateLimitHeaderPrefix + nameSuffix, out var headerValues))
        {
            return null;
        }

        return long.TryParse(headerValues.First(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private static bool IndicatesRateLimit(TimeSpan? requestedDelay, ReadOnlySpan<byte> body) =>
        requestedDelay is not null || body.IndexOf("rate limit"u8) >= 0;

    private static string HashToken(HttpRequestMessage request)
    {
        var tokens = TokenHeaders.Select(name => request.Headers.NonValidated.TryGetValues(name, out var value) ? value.ToString() : "");
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(tokens))));
    }
}
