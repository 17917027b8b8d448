using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>The result of one quorum safety check.</summary>
/// <param name="Rule">The rule that is checked. The planner reports this rule as the blocker if a failure is not transient.</param>
/// <param name="Passes">True if a failure of this check is transient. The planner then waits instead of reporting a blocker.</param>
/// <param name="Says">A sentence that describes the result. The text has no trailing period.</param>
public sealed record GateCheck(BlockerRule Rule, bool Ok, bool Passes, string Says)
{
    public string Id => Rule.Id;

    public override string ToString() => $"{(Ok ? "ok  " : "stop")} {Id}: {Says}";
}

/// <summary>
/// The results of all quorum safety checks for one step. Each result is kept so that the operator can explain why the step is not allowed.
/// </summary>
public sealed record GateResult(ImmutableArray<GateCheck> Checks)
{
    public bool Open => Checks.All(c => c.Ok);

    public GateCheck? FirstBlocker => Checks.FirstOrDefault(c => !c.Ok && !c.Passes) ?? Checks.FirstOrDefault(c => !c.Ok);
}
