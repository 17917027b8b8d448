using System.Collections.Concurrent;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Servers.Steps;

/// <summary>
/// Reloads that servers are working on. A request outlives the step that has sent it, and a later step takes its answer: a server says
/// only there that it refuses files, and a second request would take as long as the first.
/// </summary>
public sealed class PendingReloads(IServerAccess servers, TimeProvider time)
{
    /// <summary>How long one step waits for the answer. Between two steps newer commits are read.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<string, Request> _byPod = [];

    /// <summary>Has a server read its files, unless it is doing so already. Returns its words if it refuses them.</summary>
    /// <param name="digest">Digest of the files that are published.</param>
    /// <exception cref="ServerCallException">The server has not answered yet, or cannot be asked.</exception>
    public async Task<string?> ReloadAsync(string podUid, ServerAddress server, string digest, CancellationToken cancellationToken)
    {
        ForgetOutdated();
        if (!_byPod.TryGetValue(podUid, out var request) || request.Digest != digest)
        {
            request = new(digest, time.GetTimestamp(), servers.ReloadAsync(server, CancellationToken.None));
            _byPod[podUid] = request;
        }

        await Task.WhenAny(request.Answer, Task.Delay(LongestWait, time, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        if (!request.Answer.IsCompleted)
        {
            throw new ServerCallException("it is still loading its files");
        }

        _byPod.TryRemove(podUid, out _);
        return await request.Answer;
    }

    /// <summary>Nobody takes the answer of a server that has loaded its files meanwhile, or whose pod has gone.</summary>
    private void ForgetOutdated()
    {
        foreach (var entry in _byPod.Where(entry => time.GetElapsedTime(entry.Value.SentAt) > 2 * ServerClient.ReloadDeadline))
        {
            _byPod.TryRemove(entry);
        }
    }

    private sealed record Request(string Digest, long SentAt, Task<string?> Answer);
}
