using System.Globalization;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Describes why requests to a Git provider are suspended, and until when. The cause is an error response or a failed connection.
/// </summary>
/// <param name="Failures">
/// The number of consecutive failures for exponential backoff, or 0 if the delay does not depend on that number.
/// </param>
internal sealed record ForgePause(ForgeErrorKind Kind, string Message, DateTimeOffset Until, int Failures)
{
    private static readonly Backoff Delay = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(10));

    /// <summary>The minimum delay. It prevents a tight retry loop if the provider requests a delay of zero.</summary>
    private static readonly TimeSpan Min = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The maximum delay. No provider needs a longer delay. Without this limit, an incorrect clock could suspend requests for a whole day.
    /// </summary>
    private static readonly TimeSpan Max = TimeSpan.FromHours(1);

    /// <summary>
    /// The delay before the operator retries after a rejected token. Providers block an IP address after repeated failed logins.
    /// </summary>
    private static readonly TimeSpan AfterRefusedToken = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The minimum delay after a rate limit response that specifies no retry time. GitHub's documentation requires at least one minute.
    /// </summary>
    private static readonly TimeSpan WithoutTimeNamed = TimeSpan.FromMinutes(1);

    /// <summary>Returns the backoff to apply after a response, or null if no backoff is needed.</summary>
    /// <param name="said">The response body.</param>
    /// <param name="failures">The number of consecutive failures to record if this response is a failure.</param>
    public static ForgePause? After(
        HttpResponseMessage response,
        ReadOnlySpan<byte> said,
        string host,
        string rateLimitHeaders,
        int failures,
        DateTimeOffset now
    )
    {
        var status = (int)response.StatusCode;
        return (status, GetRequestedDelay(response, rateLimitHeaders, now)) switch
        {
            (429 or 403, { } asked) => For(asked, ForgeErrorKind.RateLimited, $"exceeded the API rate limit for {host}"),
            (429, null) => For(
                Delay.After(failures) + WithoutTimeNamed,
                ForgeErrorKind.RateLimited,
                $"exceeded the API rate limit for {host}",
                failures
            ),
            (403, null) when IsRateLimitError(said) => For(
                Delay.After(failures) + WithoutTimeNamed,
                ForgeErrorKind.RateLimited,
                $"exceeded the API rate limit for {host}",
                failures
            ),
            (401, _) => For(
                AfterRefusedToken,
                ForgeErrorKind.Auth,
                $"{host} rejected the token as invalid, expired or revoked. Write a valid token to the token file. "
                    + "You do not need to restart the operator"
            ),
            (>= 500, { } asked) => For(asked, ForgeErrorKind.Server, Failed()),
            (>= 500, null) => For(Delay.After(failures), ForgeErrorKind.Server, Failed(), failures),
            _ => null,
        };

        string Failed() => $"{host} returned a server error (HTTP {status}). The operator retries automatically";

        ForgePause For(TimeSpan length, ForgeErrorKind kind, string message, int count = 0) =>
            new(kind, message, now + TimeSpan.FromTicks(Math.Clamp(length.Ticks, Min.Ticks, Max.Ticks)), count);
    }

    public static ForgePause Unanswered(string message, int failures, DateTimeOffset now) =>
        new(ForgeErrorKind.Unreachable, message, now + Delay.After(failures), failures);

    public ForgeException ToException(Exception? cause = null) => new(Kind, Message, Until, cause);

    /// <summary>
    /// Returns true if a 403 response reports a rate limit. Only the response body distinguishes a rate limit from a missing permission.
    /// </summary>
    private static bool IsRateLimitError(ReadOnlySpan<byte> said) => said.IndexOf("rate limit"u8) >= 0;

    /// <summary>
    /// Returns the delay from the Retry-After header. Without that header, returns the time until the exhausted rate limit resets. Returns
    /// null if the response specifies neither.
    /// </summary>
    private static TimeSpan? GetRequestedDelay(HttpResponseMessage response, string rateLimitHeaders, DateTimeOffset now)
    {
        if (response.Headers.RetryAfter is { } after)
        {
            return after.Delta ?? (after.Date - now);
        }

        return
            Header(response, rateLimitHeaders + "remaining") == 0
            && Header(response, rateLimitHeaders + "reset") is { } reset and > 0 and < 253_402_300_800
            ? DateTimeOffset.FromUnixTimeSeconds(reset) - now
            : null;
    }

    private static long? Header(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values)
        && long.TryParse(values.First(), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;
}
