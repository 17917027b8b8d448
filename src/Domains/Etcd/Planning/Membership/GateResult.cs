using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>The result of one check of the quorum gate.</summary>
/// <param name="Rule">The rule that is checked. The planner reports this rule as the blocker if a failure is not transient.</param>
/// <param name="Passes">True if a failure is transient. The planner then waits instead of reporting a blocker.</param>
/// <param name="Says">The finding, as a sentence without a final period.</param>
public sealed record GateCheck(BlockerRule Rule, bool Ok, bool Passes, string Says)
{
    public string Id => Rule.Id;

    public override string ToString() => $"{(Ok ? "ok  " : "stop")} {Id}: {Says}";
}

/// <summary>The results of all quorum gate checks for one step, so that a rejection can be explained check by check.</summary>
public sealed record GateResult(ImmutableArray<GateCheck> Checks)
{
    public bool Open => Checks.All(c => c.Ok);

    public GateCheck? FirstBlocker => Checks.FirstOrDefault(c => !c.Ok && !c.Passes) ?? Checks.FirstOrDefault(c => !c.Ok);
}
