using System.Collections.Concurrent;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>
/// Wakes a cluster's loop when a user's Secret changes. A release can change a password and restart its application at the same time, so
/// the next resync would be too late.
/// </summary>
internal sealed class SecretWatches(KubernetesCache cache, KubernetesView view)
{
    private readonly ConcurrentDictionary<ClusterKey, (string Name, CancellationTokenSource Cancellation, Task Run)> _watches = new();

    /// <summary>Throws the error of a watch that has ended. The next call starts that watch again.</summary>
    /// <param name="name">The Secret to watch, or null for none.</param>
    public async Task UpdateAsync(ClusterKey cluster, string? name)
    {
        if (_watches.TryGetValue(cluster, out var watch) && watch.Name == name && !watch.Run.IsCompleted)
        {
            return;
        }

        var failedRun = watch.Run is { IsFaulted: true } ? watch.Run : Task.CompletedTask;
        Stop(cluster);
        await failedRun;
        if (name is not null)
        {
            var (cancellation, signal) = (new CancellationTokenSource(), view.GetChangeSignal(cluster.Namespace, cluster.Name));
            _watches[cluster] = (name, cancellation, cache.WatchSecretAsync(cluster.Namespace, name, signal.Notify, cancellation.Token));
        }
    }

    public void Stop(ClusterKey cluster)
    {
        if (_watches.TryRemove(cluster, out var watch))
        {
            watch.Cancellation.Cancel();
            watch.Cancellation.Dispose();
        }
    }
}
