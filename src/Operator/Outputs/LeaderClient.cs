using System.Net;
using GitOpsOperator.Specs.Values;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Outputs;

/// <summary>
/// Forwards requests from a standby replica to the active replica, because a Service can route a request to any replica. Forwarding is best
/// effort and has a short timeout.
/// </summary>
internal sealed class LeaderClient : IDisposable
{
    /// <summary>
    /// The header that marks a forwarded request. The header prevents a forwarding loop if two replicas both believe that the other replica
    /// is the leader.
    /// </summary>
    public const string ForwardedHeader = "X-GitOps-Operator-Standby";

    private const int MaxBytes = 16 << 20;

    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(3);

    private readonly TimeProvider _time;
    private readonly HttpClient _client;

    public LeaderClient(TimeProvider time)
    {
        _time = time;
        _client = new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseProxy = false,
                UseCookies = false,
                ConnectTimeout = Deadline,

                // Close idle connections before the server does, so that a request is not sent on a connection that is being closed.
                PooledConnectionIdleTimeout = Deadline,
            }
        )
        {
            MaxResponseContentBufferSize = MaxBytes,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        _client.DefaultRequestHeaders.Add(ForwardedHeader, "1");
    }

    /// <summary>Returns whether another replica forwarded the request. A forwarded request must not be forwarded again.</summary>
    public static bool IsForwardedByReplica(HttpRequest request) => request.Headers.ContainsKey(ForwardedHeader);

    /// <returns>The response, or null if the leader did not respond.</returns>
    public async Task<Response?> ForwardRequestAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var timeout = new TimeLimit(Deadline, _time, cancellationToken);
        try
        {
            using var response = await _client.SendAsync(request, timeout.Token);
            var body = await response.Content.ReadAsByteArrayAsync(timeout.Token);
            return new(response.StatusCode, body, response.Content.Headers.ContentType?.ToString());
        }
        catch (Exception error) when (IsNetworkErrorOrTimeout(error, cancellationToken))
        {
            // The leader is shutting down or unreachable. The caller either reports the failure or uses this replica's own state.
            return null;
        }
    }

    public void Dispose() => _client.Dispose();

    private static bool IsNetworkErrorOrTimeout(Exception error, CancellationToken cancellationToken)
    {
        var isTimeout = error is OperationCanceledException && !cancellationToken.IsCancellationRequested;
        return isTimeout || error is HttpRequestException or IOException;
    }

    public sealed record Response(HttpStatusCode StatusCode, byte[] Body, string? ContentType);
}
