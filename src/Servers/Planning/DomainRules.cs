using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Servers.Steps;

namespace GitOpsOperator.Servers.Planning;

/// <summary>
/// The planner rules that are specific to either Prometheus or Alertmanager. They are grouped by the position at which they are inserted
/// among the shared rules.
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
