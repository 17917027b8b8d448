using System.Collections.Concurrent;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Limits the number of concurrent calls to each server. An unresponsive server does not delay calls to other servers.</summary>
internal sealed class GitServerCallLimiter
{
    public const int MaxConcurrentCalls = 10;

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _semaphoresByServer = [];

    public async Task<T> RunAsync<T>(string url, Func<Task<T>> call, CancellationToken cancellationToken)
    {
        var semaphore = _semaphoresByServer.GetOrAdd(RepositoryUrl.GetServer(url), _ => new(MaxConcurrentCalls));
        await semaphore.WaitAsync(cancellationToken);
        try
        {
            return await call();
        }
        finally
        {
            semaphore.Release();
        }
    }
}
