using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Operator.Outputs.Events;
using GitOpsOperator.Operator.Outputs.StatusBranch;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Lists the long-lived tasks of a replica. In the operator, <see cref="ReplicaService"/> runs the tasks. A command has no host, so it
/// starts the watches through this class.
/// </summary>
internal sealed class BackgroundWork(
    ApiConnection connection,
    KubernetesCache cache,
    StopSwitch stopSwitch,
    IEnumerable<IClusterDomain> domains,
    OperatorState state,
    EventWriter events,
    IEnumerable<CustomResourceMirror> mirrors,
    IReadOnlyDictionary<string, StatusBranchWriter> writers
) : IAsyncDisposable
{
    private readonly CancellationTokenSource _lifetime = new();
    private readonly List<Task> _runningTasks = [];

    public IEnumerable<Func<CancellationToken, Task>> Watches => [cache.RunAsync, stopSwitch.RunAsync];

    /// <summary>The tasks that publish the operator's state, and other upkeep that commands do not need.</summary>
    public IEnumerable<Func<CancellationToken, Task>> Outputs =>
        [
            UnusedMemory.ReleasePeriodicallyAsync,
            events.RunAsync,
            .. domains.SelectMany(domain => domain.BackgroundTasks),
            .. mirrors.Select(Func<CancellationToken, Task> (mirror) => mirror.RunAsync),
            .. writers.Values.Select(Func<CancellationToken, Task> (writer) => writer.RunAsync),
        ];

    public async Task WaitForSyncAndMarkStateKnownAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll([
            stopSwitch.WaitSyncedAsync(cancellationToken),
            .. domains.Select(domain => domain.WaitSyncedAsync(cancellationToken)),
        ]);
        state.IsLiveStateKnown = true;
    }

    /// <summary>Runs tasks until this object is disposed, and waits until the caches have synced or a task has failed.</summary>
    public async Task StartAndWaitForSyncAsync(IEnumerable<Func<CancellationToken, Task>> tasks, CancellationToken cancellationToken)
    {
        _runningTasks.AddRange(tasks.Select(runTask => Task.Run(() => runTask(_lifetime.Token), CancellationToken.None)));
        var firstCompleted = await Task.WhenAny([WaitForSyncAndMarkStateKnownAsync(cancellationToken), .. _runningTasks]);
        await firstCompleted;
    }

    /// <summary>Starts the watches for a command, and waits until their caches have synced.</summary>
    /// <exception cref="IOException">The live state was not loaded in time. The message names the API server.</exception>
    public async Task StartWatchesAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        await ApiServerProbe.GetVersionAsync(connection.Client, TimeProvider.System, cancellationToken);
        try
        {
            await StartAndWaitForSyncAsync(Watches, deadline.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException(
                $"Timed out after {timeout.TotalSeconds} s loading the live state from the API server at {connection.Client.BaseUri}. "
                    + "See the warnings above. Check --kubeconfig, the network, and your account's list and watch permissions"
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _lifetime.CancelAsync();
        await Task.WhenAll(_runningTasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _lifetime.Dispose();
    }
}
