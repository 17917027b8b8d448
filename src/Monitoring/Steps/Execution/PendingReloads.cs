using System.Collections.Concurrent;

namespace GitOpsOperator.Monitoring.Steps.Execution;

/// <summary>
/// Tracks reload requests that are in progress, so that one step can send a request and a later step can collect the response. The operator
/// needs the response, because a server returns its configuration error only there. Sending a second request would not help, because the
/// second request would be just as slow as the first.
/// </summary>
public sealed class PendingReloads(IServerAccess servers, TimeProvider time)
{
    /// <summary>The maximum time that one step waits for a response. The operator picks up new commits between steps.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<string, Request> _requestsByPodUid = [];

    /// <summary>
    /// Starts a reload, or waits for a reload that is already in progress. Returns the server's error message, or null on success.
    /// </summary>
    /// <param name="digest">The digest of the published configuration.</param>
    /// <exception cref="ServerCallException">The server has not responded yet or is unreachable.</exception>
    public async Task<string?> ReloadAndGetErrorAsync(
        string podUid,
        ServerAddress server,
        string digest,
        CancellationToken cancellationToken
    )
    {
        RemoveExpiredRequests();
        if (!_requestsByPodUid.TryGetValue(podUid, out var request) || request.Digest != digest)
        {
            request = new(digest, time.GetTimestamp(), servers.ReloadAndGetErrorAsync(server, CancellationToken.None));
            _requestsByPodUid[podUid] = request;
        }

        await Task.WhenAny(request.Response, Task.Delay(MaxWait, time, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        if (!request.Response.IsCompleted)
        {
            throw new ServerCallException("the replica is still loading its configuration");
        }

        _requestsByPodUid.TryRemove(podUid, out _);
        return await request.Response;
    }

    /// <summary>
    /// Removes expired reload requests. Some responses are never collected, because the pod was deleted or the operator has already
    /// observed that the reload succeeded.
    /// </summary>
    private void RemoveExpiredRequests()
    {
        var maxAge = 2 * ServerClient.ReloadDeadline;
        foreach (var (podUid, request) in _requestsByPodUid)
        {
            if (time.GetElapsedTime(request.SentAt) > maxAge)
            {
                _requestsByPodUid.TryRemove(KeyValuePair.Create(podUid, request));
            }
        }
    }

    private sealed record Request(string Digest, long SentAt, Task<string?> Response);
}
