using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>The input of the planner's rules.</summary>
/// <param name="ComputePlan">Plans the whole change. Null within a plan, which must not plan itself.</param>
internal sealed record PlanningContext(ValkeyDesired Desired, ValkeyLive Live, Func<PlanForecast>? ComputePlan = null)
{
    /// <summary>Available to all rules after <see cref="LifecycleRules.CreateRecord"/>.</summary>
    public ValkeyRecord Record => Live.Record!;

    public ValkeySpec Accepted => Record.Spec;

    public bool IsNew => Record.Operation is Operation.Bootstrap;

    public string GetName(MemberLive member) => Live.Names.GetMember(member.Index);

    public bool IsOutdated(MemberLive member) => member.Pod is { } pod && pod.Hash != ObjectId.ForMember(member.Index).ComputeHash(Record);

    public bool NeedsRestart(MemberLive member) =>
        member.Pod is { IsTerminating: false } pod && (IsOutdated(member) || pod.IsRestartDue || RunsWithManualEdit(member));

    /// <summary>Returns null if the manifest approves the effect.</summary>
    public Decision<ValkeyStep>? RequireApproval(DataEffect effect)
    {
        var digest = ApprovalDigest.Compute(Desired.Cluster, [Live.Record?.Uid ?? ""], [effect], usedApprovals: 0);
        return Desired.Document.Approvals.Contains(digest)
            ? null
            : new Blocked(ApprovalRules.CreateBlocker(Desired.Document, [effect], digest));
    }

    /// <summary>Returns null if all the members are healthy.</summary>
    public Decision<ValkeyStep>? WaitUntilHealthy(IEnumerable<MemberLive> members) =>
        members.FirstOrDefault(member => !Live.IsHealthy(member)) is { } unhealthy ? WaitFor(unhealthy) : null;

    public Decision<ValkeyStep> WaitFor(MemberLive member)
    {
        var name = GetName(member);
        return member switch
        {
            { Server: not null } => new Progress($"{name} to synchronize and become ready"),
            { Error: { } error, IsOverdue: true } => new Blocked(
                ValkeyBlockers.MemberDown,
                $"{name} is down: {error}",
                $"Check the events and the log of pod {Live.Names.GetPod(member.Index)}. The operator resumes automatically"
            ),
            { Error: { } error } => new Progress($"{name}: {error}"),
            _ => new Progress($"{name} to start"),
        };
    }

    private bool RunsWithManualEdit(MemberLive member) =>
        Desired.Mode == DriftMode.Correct
        && Live.Drifts.Any(fact => !fact.AwaitsRevert && fact.PodToRestart == Live.Names.GetPod(member.Index));
}
