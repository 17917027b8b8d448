using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Servers.Steps;

namespace GitOpsOperator.Servers.Planning;

/// <summary>
/// Decides what to do next to servers that load files. Pure: no clock, no network, no memory but what the live state holds. It may be asked
/// at any moment, whatever has or has not happened before.
/// </summary>
public sealed class ServerPlanner<TContext>
    where TContext : ServerComparison
{
    private readonly RuleTable<TContext, ServerStep> _rules;

    private readonly Func<TContext, PlanForecast> _unfold;

    /// <param name="unfold">Returns the plan for a change, as if nobody had reviewed it.</param>
    public ServerPlanner(OwnRules<TContext> own, Func<TContext, PlanForecast> unfold)
    {
        _unfold = unfold;
        _rules = new([
            // Is this ours, and do we know what is desired?
            new("foreign-objects", SafetyRules.ForeignObjects),
            new(ReconcileBlockers.OtherOperatorActive.Id, SafetyRules.OtherOperator),
            .. own.Safety,
            new("paused", SafetyRules.Paused),
            new(ReconcileBlockers.ReportOnly.Id, ReportOnly),
            // Files for what runs, whatever the pods wait for: loaded by every process that answers, or taken back.
            new("first-files", FileRules.FirstFiles),
            new("hold-back", SuspectRules.HoldBack),
            new("reject", FileRules.Reject),
            new("roll-back", FileRules.RollBack),
            new("publish", FileRules.Publish),
            new("revert-files", context => context.RenderingFault is null ? DriftRules.RevertFiles(context) : null),
            new("reload", FileRules.Reload),
            new("edit-loaded", FileRules.EditLoaded),
            new("keep-loaded", KeepLoaded),
            new("try-again", SuspectRules.TryAgain),
            new("rendering-refused", SafetyRules.RenderingRefused),
            new("refused-by-server", FileRules.RefusedByServer),
            new("start-again", ReplicaRules.StartAgain),
            new("disruption-budget", DisruptionRules.Budget),
            // The pods, and what has to exist before one can start.
            new("storage-change", StorageRules.StorageChange),
            new(ReconcileBlockers.WorseThanReviewed.Id, context => ReviewRules.WorseThanReviewed(context, () => _unfold(context))),
            new(ReconcileBlockers.NeedsApproval.Id, LossRules.NeedsApproval),
            new("governing-service", SetRules.GoverningService),
            new("statefulset-ending", StorageRules.StatefulSetEnding),
            new("revert-drift", DriftRules.Revert),
            .. own.BeforeSets,
            new("grow-claims", StorageRules.GrowClaims),
            new("take-over", SetRules.TakeOver),
            new("orphan-statefulset", StorageRules.Orphan),
            new("begin", SetRules.Begin),
            new("new-shards", SetRules.NewShards),
            new("orphaned-shard", SetRules.OrphanedShard),
            new("statefulset", SetRules.StatefulSet),
            new("restart-outdated", ReplicaRules.RestartOutdated),
            // Is everything in force?
            new("replicas", ReplicaRules.Replicas),
            .. own.AfterReplicas,
            new("confirm", FileRules.Confirm),
            new("approval-over", LossRules.ApprovalOver),
            new("configuration-rejected", FileRules.ConfigurationRejected),
            new("volumes-grow", StorageRules.Growing),
        ]);
    }

    /// <summary>The ids of the rules in the order in which they are asked.</summary>
    public ImmutableArray<string> RuleIds => _rules.Ids;

    /// <summary>Returns the decision with the id of the rule that made it, or <c>converged</c> if no rule applies.</summary>
    public (Decision<ServerStep> Decision, string Rule) Decide(TContext context) => _rules.Decide(context);

    /// <summary>Remembers what replicas have loaded, unless <see cref="FileRules.Confirm"/> comes next and remembers more.</summary>
    private Decision<ServerStep>? KeepLoaded(TContext context)
    {
        var keep = FileRules.KeepLoaded(context);
        return keep is null || _rules.DecideAfter("keep-loaded", context) is Decision<ServerStep>.Act { Step: ServerStep.Confirm }
            ? null
            : keep;
    }

    /// <summary>
    /// Once everything that git says was in force, mode <c>report</c> lets no rule below act: whatever they would do answers a change of
    /// the live servers. A change of git is carried out until it is in force, or is taken back.
    /// </summary>
    private Decision<ServerStep>? ReportOnly(TContext context)
    {
        if (!DriftRules.IsReportOnly(context))
        {
            return null;
        }

        var would = _rules.DecideAfter(ReconcileBlockers.ReportOnly.Id, context);
        return would is Decision<ServerStep>.Act { Step: var step } && !DriftRules.EndsOwnChange(context, step)
            ? DriftRules.NotDone(context, step)
            : would;
    }
}
