using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Operator.Outputs.Events;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Runs the long-lived background tasks: the Kubernetes watches and, optionally, the writers that publish the operator's state.
/// </summary>
internal sealed class BackgroundWork(
    ApiConnection connection,
    KubernetesCache cache,
    StopSwitch stop,
    IEnumerable<IClusterDomain> domains,
    ClusterSupervisor clusters,
    OperatorState state,
    EventWriter events,
    IEnumerable<CustomResourceMirror> mirrors,
    IEnumerable<StatusBranchWriter> writers
) : IAsyncDisposable
{
    private readonly CancellationTokenSource _lifetime = new();
    private readonly List<Task> _running = [];
    private int _disposed;

    /// <summary>Starts the Kubernetes watches and waits until their caches have synced.</summary>
    public async Task StartAsync(bool writeOutputs, CancellationToken cancellationToken)
    {
        Run(cache.RunAsync);
        Run(stop.RunAsync);
        if (writeOutputs)
        {
            Run(UnusedMemory.GiveBackAsync);
            Run(events.RunAsync);
            foreach (var task in domains.SelectMany(domain => domain.BackgroundTasks))
            {
                Run(task);
            }

            foreach (var mirror in mirrors)
            {
                Run(mirror.RunAsync);
            }

            foreach (var writer in writers)
            {
                Run(writer.RunAsync);
            }
        }

        var synced = Task.WhenAll([
            stop.WaitSyncedAsync(cancellationToken),
            .. domains.Select(domain => domain.WaitSyncedAsync(cancellationToken)),
        ]);
        await await Task.WhenAny([synced, .. _running]);
        state.IsLiveStateKnown = true;
    }

    /// <summary>
    /// Works like <see cref="StartAsync"/>, but has a timeout and does not write outputs. Interactive commands use this method.
    /// </summary>
    /// <exception cref="IOException">The live state was not loaded in time. The message names the API server.</exception>
    public async Task StartWithinAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        await ApiServerProbe.QueryAsync(connection.Client, TimeProvider.System, cancellationToken);
        try
        {
            await StartAsync(writeOutputs: false, deadline.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException(
                $"Timed out after {timeout.TotalSeconds} s loading the live state from the API server at {connection.Client.BaseUri}. "
                    + "See the warnings above. Check --kubeconfig, the network, and your account's list and watch permissions"
            );
        }
    }

    /// <summary>Waits until a background task stops. If the stop was unexpected, throws the task's exception.</summary>
    public async Task WhenBrokenAsync()
    {
        var ended = await Task.WhenAny(_running);
        if (!_lifetime.IsCancellationRequested)
        {
            await ended;
            throw new InvalidOperationException("A background task stopped unexpectedly");
        }
    }

    public async ValueTask DisposeAsync()
    {
        // This method is called twice, first by OperatorService and then by the host.
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
        {
            return;
        }

        await _lifetime.CancelAsync();
        await clusters.DisposeAsync();
        foreach (var task in _running)
        {
            // The tasks were just canceled, and WhenBrokenAsync has already reported any failure.
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _lifetime.Dispose();
    }

    private void Run(Func<CancellationToken, Task> work) => _running.Add(Task.Run(() => work(_lifetime.Token), CancellationToken.None));
}
