using System.Net;
using GitOpsOperator.Preview;

namespace GitOpsOperator.Monitoring.Live.Access;

/// <summary>Sends a read request to every shard of a server.</summary>
public interface IQueryTransport
{
    int Shards { get; }

    /// <returns>The result of each shard.</returns>
    /// <exception cref="QueryException">The request failed on any shard.</exception>
    Task<T[]> QueryAsync<T>(string path, Func<ReadOnlyMemory<byte>, T> parse, TimeSpan timeout, CancellationToken cancellationToken);
}

/// <param name="reason">See <see cref="ReplayFailure.Reason"/>.</param>
public sealed class QueryException(ReplayFailureKind kind, string reason) : Exception(reason)
{
    public ReplayFailure Failure => new(kind, Message) { IsRejection = (int?)Status is < 500 and not (408 or 429) };

    public HttpStatusCode? Status { get; private init; }

    /// <summary>True if the same request may succeed later.</summary>
    public bool IsTransient { get; private init; }

    public TimeSpan? RetryAfter { get; private init; }

    public static QueryException CreateTooLarge() => new(ReplayFailureKind.ResponseTooLarge, "the expression returns too many samples");

    /// <param name="mayBeTimeout">Prometheus reports a slow query with status 503. Repeating that query would only add load.</param>
    public static QueryException FromStatus(string server, HttpStatusCode status, bool mayBeTimeout = true, TimeSpan? retryAfter = null)
    {
        if (status == HttpStatusCode.UnprocessableEntity)
        {
            return new(ReplayFailureKind.EvaluationError, "the expression fails on the stored data. Run it as a query to see the error");
        }

        var hint = status switch
        {
            HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => ". Check the credentials and the tenant header",
            HttpStatusCode.NotFound or < HttpStatusCode.BadRequest => ". Check the URL's scheme and path prefix",
            HttpStatusCode.ServiceUnavailable => ". The query timed out, or the server is overloaded",
            HttpStatusCode.TooManyRequests => ". Try again later, or raise the server's rate limit",
            _ => "",
        };
        var isOverloaded = status == HttpStatusCode.ServiceUnavailable && !mayBeTimeout;
        var isRateLimitOrGatewayError =
            status is HttpStatusCode.TooManyRequests or HttpStatusCode.BadGateway or HttpStatusCode.GatewayTimeout;
        return new(ReplayFailureKind.ServerError, $"{server} returned HTTP status {(int)status}{hint}")
        {
            Status = status,
            RetryAfter = retryAfter,
            IsTransient = isRateLimitOrGatewayError || isOverloaded,
        };
    }
}
