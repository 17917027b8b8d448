using System.Collections.Concurrent;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Limits the number of concurrent calls to each server. An unresponsive server does not delay calls to other servers.</summary>
internal sealed class GitServerCallLimiter
{
    public const int CallsAtOnce = 10;

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _servers = [];

    public async Task<T> RunAsync<T>(string url, Func<Task<T>> call, CancellationToken cancellationToken)
    {
        var turns = _servers.GetOrAdd(RepositoryUrl.ServerOf(url), _ => new(CallsAtOnce));
        await turns.WaitAsync(cancellationToken);
        try
        {
            return await call();
        }
        finally
        {
            turns.Release();
        }
    }
}
