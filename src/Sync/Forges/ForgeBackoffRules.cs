using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Sync.Backoffs;

namespace GitOpsOperator.Sync.Forges;

/// <summary>Translates between a Git provider's API and <see cref="ServerBackoffs"/>.</summary>
/// <param name="rateLimitHeaders">
/// The prefix of the provider's <c>remaining</c> and <c>reset</c> headers. The reset time is in seconds since the Unix epoch.
/// </param>
internal sealed class ForgeBackoffRules(ForgeOptions options, string rateLimitHeaders, TimeProvider time)
{
    private static readonly string[] TokenHeaders = ["Authorization", "PRIVATE-TOKEN"];
    private static readonly Backoff AfterRejectedToken = new(TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1));

    /// <summary>
    /// Providers apply rate limits per token or app installation. Repositories that use the same installation do not share authentication
    /// failures, because each repository has its own key and token.
    /// </summary>
    public ServerCall IdentifyCall(HttpRequestMessage request)
    {
        var (login, rejection) = options.App is { } app
            ? ($"installation {app.Installation} of {app.Id}", BackoffScope.Repository)
            : (HashToken(request), BackoffScope.Login);
        return new(options.Api.Authority, login, options.Repository, rejection, AfterRejectedToken);
    }

    /// <returns>The failure, or null if the next request needs no delay.</returns>
    public ServerFailure? FindFailure(HttpResponseMessage response, ReadOnlySpan<byte> body)
    {
        var host = options.Api.Host;
        var status = (int)response.StatusCode;
        var delay = GetRequestedDelay(response);

        // GitHub uses status 403 both for rate limits and for missing permissions.
        bool IndicatesRateLimit(ReadOnlySpan<byte> text) => delay is not null || text.IndexOf("rate limit"u8) >= 0;
        var isRateLimitAs403 = status == 403 && IndicatesRateLimit(body);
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
        var isExhausted = ReadHeader(response, "remaining") == 0;
        var resetTime = isExhausted ? ReadHeader(response, "reset") : null;
        return resetTime is > 0 and < EndOfYear9999 ? DateTimeOffset.FromUnixTimeSeconds(resetTime.Value) - time.GetUtcNow() : null;
    }

    private long? ReadHeader(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(rateLimitHeaders + name, out var values)
        && long.TryParse(values.First(), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;

    private static string HashToken(HttpRequestMessage request)
    {
        var tokens = TokenHeaders.Select(name => request.Headers.NonValidated.TryGetValues(name, out var value) ? value.ToString() : "");
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(tokens))));
    }
}
