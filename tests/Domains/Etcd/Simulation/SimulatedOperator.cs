using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Planning.Recovery;
using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Domains.Etcd.Steps.Execution;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// One operator instance, from start to termination. It runs the real observer, planner and executor against simulated inputs.
/// </summary>
internal sealed class SimulatedOperator : IDisposable
{
    /// <summary>
    /// The number of reconcile passes between drift checks. Rendering all objects dominates the run time, and a later check still finds the
    /// drift.
    /// </summary>
    private const int LooksPerComparison = 5;

    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(20);

    private readonly SimulatedView _view;
    private readonly EtcdEndpoints _etcdEndpoints;
    private readonly EtcdObserver _observer;
    private readonly EtcdExecutor _executor;
    private readonly EtcdDrift _detection;
    private readonly TimeProvider _time;
    private readonly InjectedBug _flaw;
    private int _looks;

    /// <param name="flaw">The bug to inject, which is usually <see cref="InjectedBug.None"/>.</param>
    public SimulatedOperator(
        Store store,
        IKubernetes client,
        Func<string, EtcdIdentity?, IEtcdEndpoint> open,
        Func<string, IReadOnlySet<ulong>?> activePeers,
        TimeProvider time,
        string name,
        InjectedBug flaw
    )
    {
        _time = time;
        _flaw = flaw;
        _view = new(store, time, flaw.MaxAge);
        var view = _view.Kubernetes;
        var seen = new EtcdEndpoints(open, (url, _) => Task.FromResult(activePeers(url)));
        _etcdEndpoints = new(
            (url, _) => flaw.WrapEndpoint(seen.ForCluster(EtcdTestStates.Orders).GetEndpoint(url)),
            (url, _) => Task.FromResult(activePeers(url))
        );
        _observer = new(
            view,
            new NodeStates(client),
            new PodRefusals(client, time),
            new SecretReader(client, role: "tls"),
            seen,
            new()
            {
                Grace = Grace,
                Settle = EtcdObserverOptions.MinSettle,
                Writer = name,
            },
            time
        );
        _executor = new(client, view, _etcdEndpoints, new() { Writer = name, Freshness = flaw.MaxAge }, time);
        _detection = new(view, new(client, view, time));
    }

    public IReadOnlyList<ILaggingKind> Watches => _view.Watches;

    /// <summary>Whether the last reconcile pass reported the Ready condition as true, which means that clients can write.</summary>
    public bool ReportsReady { get; private set; }

    /// <summary>Runs one reconcile pass, which observes the cluster, makes a decision and runs at most one step.</summary>
    /// <returns>The observation, the decision and the step's outcome, or null if the cache was stale or an etcd call failed.</returns>
    public async Task<(EtcdLive Live, Decision<EtcdStep> Decision, StepOutcome? Outcome)?> PassAsync(EtcdDesired desired)
    {
        var startedAt = _time.GetTimestamp();
        try
        {
            var seen = await _observer.ObserveAsync(desired.Cluster, desired.Owner, CancellationToken.None);
            var live = _flaw.See(HistoryChoice.MaskDiscardedMembers(desired, seen));
            if (++_looks % LooksPerComparison == 0)
            {
                live = live with { Drifts = await _detection.DetectAsync(desired, live, CancellationToken.None) };
            }

            var decision = _flaw.Decide(live, EtcdPlanner.Decide(desired, live, EtcdHashes.Rendered, _flaw.Gate).Decision);
            ReportsReady =
                EtcdReport.Create(desired, live, decision, null).Conditions.Single(condition => condition.Type == "Ready").Status == true;
            if (decision is not Decision<EtcdStep>.Act { Step: var step })
            {
                return (live, decision, null);
            }

            // Close the cached endpoints, so that the step connects in the same way as the preceding observation.
            _etcdEndpoints.Dispose();
            return (live, decision, await _executor.ExecuteAsync(desired, live, startedAt, step, CancellationToken.None));
        }
        catch (Exception error) when (error is StaleViewException or EtcdCallException)
        {
            // An EtcdCallException occurs if the defragmentation of a member fails.
            return null;
        }
    }

    public void Dispose()
    {
        _etcdEndpoints.Dispose();
        _view.Dispose();
    }
}
