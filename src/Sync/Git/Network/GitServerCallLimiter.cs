using System.Collections.Concurrent;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Limits the calls that one server has at a time. Calls that wait for a silent server keep none to another waiting.</summary>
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
