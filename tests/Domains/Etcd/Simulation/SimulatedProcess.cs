using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Steps.Execution;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// One operator process with the complete etcd domain and its reconcile loop, as in production. All in-memory state is lost when the
/// process stops.
/// </summary>
internal sealed class SimulatedProcess : IDisposable
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private readonly SimulatedView _view;
    private readonly ApiConnection _connection;
    private readonly EtcdEndpoints _endpoints;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    /// <param name="admission">The maintenance window from the operator's configuration.</param>
    /// <param name="secrets">The value of <c>etcd.tls</c> in the operator's configuration.</param>
    /// <param name="image">The value of <c>etcd.image</c> in the operator's configuration.</param>
    public SimulatedProcess(
        SimulatedKubernetes kubernetes,
        SimulatedApi api,
        Func<string, EtcdIdentity?, IEtcdEndpoint> open,
        Func<string, IReadOnlySet<ulong>?> activePeers,
        TimeProvider time,
        string name,
        IChangeControl admission,
        bool secrets,
        string? image
    )
    {
        _view = new(kubernetes.Store, time, MaxAge, secrets, kubernetes.HasNetworkPolicies);
        _connection = ApiConnection.Open(new KubernetesClientConfiguration { Host = "http://simulated" }, MaxAge, time, api);
        _endpoints = new(open, (url, _) => Task.FromResult(activePeers(url)));
        var client = _connection.Client;
        var view = _view.Kubernetes;
        var services = new DomainServices(
            client,
            new KubernetesCache(_connection, new("default"), new(), time, NullLoggerFactory.Instance),
            new("default"),
            Leadership.Unconditional,
            new ReconcileTiming(),
            time,
            NullLoggerFactory.Instance
        )
        {
            ChangeControl = admission,
            Restarts = new(() => RestartAnnotation, time),
        };
        Domain = new(
            services,
            view,
            _endpoints,
            new EtcdObserver(
                view,
                new NodeStates(client),
                new PodRefusals(client, time),
                new SecretReader(client, role: "tls"),
                _endpoints,
                new()
                {
                    Grace = SimulatedOperator.Grace,
                    Settle = EtcdObserverOptions.MinSettle,
                    Writer = name,
                },
                time
            ),
            new EtcdExecutor(client, view, _endpoints, new() { Writer = name, Image = image }, time)
        );
        Runtime = new(Domain);
        Control = Runtime.CreateControl(EtcdTestStates.Orders, () => { });
        _running = Control.RunAsync(_stop.Token);
    }

    /// <summary>The requests that the <c>restart</c> command has stored.</summary>
    public string? RestartAnnotation { get; set; }

    public EtcdDomain Domain { get; }

    public ClusterRuntime<EtcdDesired, EtcdLive, EtcdStep> Runtime { get; }

    public IClusterControl Control { get; }

    public bool HasEnded => _running.IsCompleted;

    /// <summary>Delivers all pending watch events. Returns false if no events were pending.</summary>
    public bool Show()
    {
        var hasChanged = false;
        foreach (var watch in _view.Watches)
        {
            while (watch.ShowNext())
            {
                hasChanged = true;
            }
        }

        if (hasChanged)
        {
            _view.Kubernetes.NotifyAll();
        }

        return hasChanged;
    }

    /// <summary>Requests a shutdown. The process stops after its current step.</summary>
    public void Stop() => _stop.Cancel();

    public void Dispose()
    {
        _view.Dispose();
        _endpoints.Dispose();
        _connection.Dispose();
        _stop.Dispose();
    }
}
