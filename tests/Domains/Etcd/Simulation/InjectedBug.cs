using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>A deliberate bug in the operator. The tests inject it to verify that the simulation detects such bugs.</summary>
internal sealed record InjectedBug
{
    public static readonly InjectedBug None = new();

    /// <summary>A function that alters the operator's observation.</summary>
    public Func<EtcdLive, EtcdLive> See { get; init; } = live => live;

    /// <summary>A function that replaces the planner's decision.</summary>
    public Func<EtcdLive, Decision<EtcdStep>, Decision<EtcdStep>> Decide { get; init; } = (_, right) => right;

    /// <summary>A function that wraps the endpoints through which the operator queries members during a step.</summary>
    public Func<IEtcdEndpoint, IEtcdEndpoint> WrapEndpoint { get; init; } = endpoint => endpoint;

    /// <summary>An action that alters a request before the operator sends it to the API server.</summary>
    public Action<HttpRequestMessage> Send { get; init; } = _ => { };

    /// <summary>The initial version for runs with frequent upgrades and downgrades. Null if an ordinary run can expose the bug.</summary>
    public EtcdVersion? From { get; init; }

    public QuorumGate Gate { get; init; } = QuorumGateChecks.CheckStep;

    /// <summary>The maximum age of the cache when the operator makes a decision, and of the observation when it runs a step.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromSeconds(10);
}
