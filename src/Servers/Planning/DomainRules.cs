using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Servers.Steps;

namespace GitOpsOperator.Servers.Planning;

/// <summary>
/// The planner rules that apply only to Prometheus or only to Alertmanager. Each property holds the rules that the planner inserts at one
/// position in its list of shared rules.
/// </summary>
public sealed record DomainRules<TContext>
{
    /// <summary>The rules that are evaluated before any step is taken.</summary>
    public ImmutableArray<Rule<TContext, ServerStep>> Safety { get; init; } = [];

    /// <summary>The rules that are evaluated before a StatefulSet or DaemonSet is taken over, created or updated.</summary>
    public ImmutableArray<Rule<TContext, ServerStep>> BeforeSets { get; init; } = [];

    /// <summary>The rules that are evaluated after all replicas are serving.</summary>
    public ImmutableArray<Rule<TContext, ServerStep>> AfterReplicas { get; init; } = [];
}
