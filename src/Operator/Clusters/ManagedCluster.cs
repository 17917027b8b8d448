using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>A cluster that <see cref="ClusterSupervisor"/> manages, and the tasks that run for it.</summary>
/// <param name="account">The service account of the cluster's repository, or null to use the operator's own account.</param>
internal sealed class ManagedCluster(
    ClusterKey key,
    string repository,
    IClusterControl control,
    string? account,
    CancellationTokenSource stop
)
{
    private readonly CancellationTokenSource _stop = stop;
    private Task _loop = Task.CompletedTask;

    public ClusterKey Key => key;

    public string Repository => repository;

    public IClusterControl Control => control;

    /// <summary>
    /// The repository URL and file path that this process last recorded on the cluster's objects. Null if this process has not recorded
    /// them.
    /// </summary>
    public ClusterOrigin? Origin { get; set; }

    public bool HasDesiredState { get; set; }

    /// <summary>The last accepted manifest, or null if no manifest has been accepted yet.</summary>
    public ClusterManifest? LastManifest { get; set; }

    /// <summary>
    /// Starts a task that impersonates the repository's service account. The task is canceled by <see cref="StopAsync"/>.
    /// </summary>
    public void StartBackgroundTask(Func<CancellationToken, Task> work)
    {
        var token = _stop.Token;
        _loop = Task.WhenAll(_loop, Task.Run(() => Impersonation.RunAsync(account, () => work(token)), CancellationToken.None));
    }

    /// <summary>Stopping a cluster twice is harmless.</summary>
    public static Task StopAsync(IReadOnlyCollection<ManagedCluster> clusters) =>
        Task.WhenAll(clusters.Select(cluster => cluster.StopLoopAsync()));

    private async Task StopLoopAsync()
    {
        await _stop.CancelAsync();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
