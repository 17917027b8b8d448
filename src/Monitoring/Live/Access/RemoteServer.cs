using System.Net;
using System.Text;
using System.Text.Json;
using GitOpsOperator.Preview;

namespace GitOpsOperator.Monitoring.Live.Access;

/// <summary>Reads from a server at a URL that the user specified. Errors contain neither the URL nor the response.</summary>
/// <param name="prefix">See <see cref="RemoteServerOptions"/>.</param>
public sealed class RemoteServer(HttpClient http, string prefix) : IQueryTransport, IDisposable
{
    /// <summary>Proxies reject long URLs, but some read-only proxies reject POST.</summary>
    private const int MaxGetLength = 4000;

    /// <summary>Prometheus, Thanos and Mimir use status 422 for their query limits, which a replay reaches before a rule does.</summary>
    private static readonly string[] LimitErrors =
    [
        "too many samples",
        "err-mimir-max-",
        "the query exceeded",
        "the query hit the max",
        "code = ResourceExhausted",
    ];

    /// <summary>They also use status 422 if their storage fails, which can affect only some metrics.</summary>
    private static readonly string[] StorageErrors = ["expanding series", "proxy Series()", "rpc error:", "context deadline exceeded"];

    /// <summary>A failure that every further request would repeat.</summary>
    private QueryException? _lastingFailure;

    public int Shards => 1;

    private string Name => $"the server at --{prefix}-url";

    public async Task<T[]> QueryAsync<T>(
        string path,
        Func<ReadOnlyMemory<byte>, T> parse,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (_lastingFailure is not null)
        {
            throw _lastingFailure;
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        try
        {
            var body = await QueryRetry.RunAsync(_ => SendAsync(path, deadline.Token), timeout, TimeProvider.System, deadline.Token);
            return [parse(body)];
        }
        catch (QueryException error) when (error.IsTransient)
        {
            _lastingFailure = error;
            throw;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new QueryException(ReplayFailureKind.ServerError, $"{Name} did not respond in time (--query-timeout, --timeout)");
        }
        catch (HttpRequestException error) when (error.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw QueryException.CreateTooLarge();
        }
        catch (HttpRequestException error)
        {
            var fix =
                error.HttpRequestError == HttpRequestError.SecureConnectionError
                    ? $"Check the scheme, and set --{prefix}-ca-file for a private CA"
                    : "Check the URL and the network";
            _lastingFailure = new(ReplayFailureKind.ServerError, $"{Name} is unreachable ({error.HttpRequestError}). {fix}");
            throw _lastingFailure;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException or InvalidDataException)
        {
            throw new QueryException(ReplayFailureKind.ServerError, $"{Name} returned an unexpected response. Check the URL's path prefix");
        }
    }

    public void Dispose() => http.Dispose();

    private async Task<byte[]> SendAsync(string path, CancellationToken cancellationToken)
    {
        using var request = CreateRequest(path);
        using var response = await http.SendAsync(request, cancellationToken);
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        return response.IsSuccessStatusCode ? body : throw ClassifyFailure(response, Encoding.UTF8.GetString(body));
    }

    private static HttpRequestMessage CreateRequest(string path)
    {
        if (
            path.Length > MaxGetLength
            && path.Split('?', 2) is [var endpoint and ("api/v1/query" or "api/v1/query_range"), var queryString]
        )
        {
            return new(HttpMethod.Post, endpoint)
            {
                Content = new StringContent(queryString, encoding: null, "application/x-www-form-urlencoded"),
            };
        }

        return new(HttpMethod.Get, path);
    }

    private QueryException ClassifyFailure(HttpResponseMessage response, string body)
    {
        bool Mentions(string phrase) => body.Contains(phrase, StringComparison.Ordinal);

        var retryAfter = response.Headers.RetryAfter;
        return response.StatusCode switch
        {
            HttpStatusCode.BadRequest when Mentions("parse error") => new(
                ReplayFailureKind.InvalidExpression,
                "the server cannot parse the expression. Correct the PromQL"
            ),
            HttpStatusCode.UnprocessableEntity when LimitErrors.Any(Mentions) => new(
                ReplayFailureKind.ResponseTooLarge,
                "the replay exceeds a query limit of the server. Shorten --history"
            ),
            HttpStatusCode.UnprocessableEntity when StorageErrors.Any(Mentions) => new(
                ReplayFailureKind.ServerError,
                $"{Name} cannot read its storage (HTTP status 422). Check the server's log"
            ),
            var status => QueryException.FromStatus(
                Name,
                status,
                mayBeTimeout: Mentions("\"errorType\":\"timeout\""),
                retryAfter?.Delta ?? (retryAfter?.Date - TimeProvider.System.GetUtcNow())
            ),
        };
    }
}
