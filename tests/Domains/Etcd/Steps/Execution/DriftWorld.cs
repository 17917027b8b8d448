using System.Collections.Concurrent;
using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Status;
using Microsoft.Extensions.Logging.Abstractions;

[assembly: AssemblyFixture(typeof(GitOpsOperator.Domains.Etcd.Tests.Steps.Execution.DriftWorld))]

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>
/// A shared fixture that runs a reconcile loop for a converged cluster with one real member. Each test must leave the cluster in its
/// original state.
/// </summary>
public sealed class DriftWorld : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _once = new(1, 1);
    private readonly ConcurrentQueue<PassCallCounts> _looks = [];
    private OneMemberWorld? _world;
    private EtcdCalls? _etcdCalls;
    private IClusterControl? _control;
    private Task _loop = Task.CompletedTask;

    internal OneMemberWorld World => _world!;

    public IKubernetes Client => World.Client;

    public ImmutableArray<DriftEntry> Drifts => _control!.Report?.Drifts ?? [];

    /// <summary>The call counts after each completed reconcile pass, oldest first.</summary>
    internal PassCallCounts[] Looks => [.. _looks];

    internal ClusterReport? Report => _control!.Report;

    public async Task ReadyAsync(CancellationToken cancellationToken)
    {
        await _once.WaitAsync(cancellationToken);
        try
        {
            if (_world is null)
            {
                var world = await OneMemberWorld.StartAsync();
                _world = world;
                var timing = new ReconcileTiming
                {
                    Resync = TimeSpan.FromMilliseconds(300),
                    MinInterval = TimeSpan.FromMilliseconds(20),
                    Progress = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1)),
                };
                var services = new DomainServices(
                    world.Client,
                    world.Cache,
                    OneMemberWorld.Owner,
                    Leadership.Unconditional,
                    timing,
                    TimeProvider.System,
                    NullLoggerFactory.Instance
                );
                var domain = new EtcdDomain(services, world.View, world.Endpoints, world.Observer, world.Executor);
                _etcdCalls = new();
                _control = new ClusterRuntime<EtcdDesired, EtcdLive, EtcdStep>(domain).CreateControl(OneMemberWorld.Cluster, Looked);
                Desire(DriftMode.Correct);
                _loop = _control.RunAsync(_stop.Token);
                await world.RunSeedAsync();
            }
        }
        finally
        {
            _once.Release();
        }

        await SetModeAsync(DriftMode.Correct, cancellationToken);
        await UntilAsync(
            () => Report is { Phase: ClusterPhase.Converged } && Drifts.All(entry => entry.ResolvedAt is not null || !entry.Fact.IsDrift),
            "converged",
            cancellationToken
        );
    }

    public async Task SetModeAsync(DriftMode mode, CancellationToken cancellationToken)
    {
        Desire(mode);
        await UntilAsync(
            () => new EtcdRecordReader(World.View, OneMemberWorld.Owner).FindRecord(OneMemberWorld.Cluster)?.Accepted?.Spec.Mode == mode,
            $"mode {mode} accepted",
            cancellationToken
        );
    }

    public Task UntilAsync(Func<bool> condition, string description, CancellationToken cancellationToken) =>
        Eventually.TrueAsync(
            condition,
            () =>
                $"{description}\n{Report?.Phase} {Report?.CurrentStep} "
                + $"{Report?.Blocker}\n{string.Join('\n', Drifts)}\n{World.Seed.Log[^Math.Min(500, World.Seed.Log.Length)..]}",
            cancellationToken
        );

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_world is not null)
        {
            await _world.DisposeAsync();
        }

        _etcdCalls?.Dispose();
        _stop.Dispose();
        _once.Dispose();
    }

    /// <summary>
    /// Records the call counts. The loop calls this method at the end of a reconcile pass, when no calls are in progress.
    /// </summary>
    private void Looked() => _looks.Enqueue(new(World.Calls.Mark, _etcdCalls!.Total));

    private void Desire(DriftMode mode)
    {
        var desired = World.Desired(1);
        _control!.SetDesired(
            new EtcdClusterManifest(
                OneMemberWorld.Cluster,
                new(desired.Source.Path, 1, 1),
                $"blob-{mode}",
                ImmutableSortedDictionary<string, string>.Empty,
                ImmutableSortedDictionary<string, string>.Empty,
                desired.Spec with
                {
                    Mode = mode,
                }
            ),
            new ManifestRevision(desired.Repository, $"commit-{mode}")
        );
    }

    /// <summary>The cumulative call counts at the end of a reconcile pass.</summary>
    /// <param name="Kubernetes">The position in the API server call log, <see cref="OneMemberWorld.Calls"/>.</param>
    /// <param name="Etcd">The number of calls to etcd.</param>
    internal sealed record PassCallCounts(int Kubernetes, int Etcd);
}
