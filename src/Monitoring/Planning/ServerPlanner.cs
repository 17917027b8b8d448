using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>
/// Decides the next step for a Prometheus or Alertmanager cluster. The decision depends only on the desired state and the live state. The
/// planner uses no clock or network and keeps no state between calls, so it can be called at any point during a change.
/// </summary>
public sealed class ServerPlanner<TContext>
    where TContext : ServerComparison
{
    private readonly RuleTable<TContext, ServerStep> _rules;
    private readonly DomainRules<TContext> _domainRules;
    private readonly Func<TContext, PlanForecast> _computePlan;

    /// <param name="computePlan">A function that computes the plan for a change while ignoring any review.</param>
    public ServerPlanner(DomainRules<TContext> domainRules, Func<TContext, PlanForecast> computePlan)
    {
        _domainRules = domainRules;
        _computePlan = computePlan;
        _rules = new([
            // Check that the operator owns the cluster's objects and may change them.
            new("foreign-objects", SafetyRules.RefuseForeignObjects),
            new(ReconcileBlockers.OtherOperatorActive.Id, SafetyRules.BlockOnOtherOperator),
            .. domainRules.Safety,
            new("paused", SafetyRules.BlockIfPaused),
            new(ReconcileBlockers.ReportOnly.Id, DecideInReportMode),
            // Roll out or roll back the configuration on the running servers, even if a pod rollout is pending.
            new("first-files", FileRules.PublishInitialFiles),
            new("hold-back", SuspectRules.HoldBackSuspects),
            new("reject", FileRules.RecordRejection),
            new("roll-back", FileRules.RollBack),
            new("publish", FileRules.PublishFiles),
            new("revert-files", context => context.Files.RenderingError is null ? DriftRules.RevertFiles(context) : null),
            new("reload", FileRules.ReloadReplica),
            .. domainRules.AfterReloads,
            new("keep-loaded", DecideConfirmationUnlessRedundant),
            new("try-again", SuspectRules.RetrySuspects),
            new("rendering-refused", SafetyRules.ReportRenderingError),
            new("refused-by-server", FileRules.BlockWithoutRollback),
            new("start-again", ReplicaRules.RestartCrashedPod),
            new("disruption-budget", DisruptionRules.ReconcileBudget),
            // Create or update the pods and the objects that they depend on.
            .. domainRules.BeforePods,
            new("storage-change", StorageRules.RefuseStorageChange),
            new(ReconcileBlockers.DestructiveSetting.Id, DriftRules.BlockVolumeLoss),
            new(
                ReconcileBlockers.WorseThanReviewed.Id,
                context => ReviewRules.HoldIfWorseThanReviewed(context, () => _computePlan(context))
            ),
            new(ReconcileBlockers.NeedsApproval.Id, LossRules.RequireApproval),
            new("governing-service", SetRules.ApplyGoverningService),
            new("statefulset-ending", StorageRules.WaitForSetDeletion),
            new("revert-drift", DriftRules.RevertDrift),
            new(ReconcileBlockers.WriteRefused.Id, SetRules.RefuseInvalidPod),
            new("grow-claims", StorageRules.ExpandClaims),
            new("repair", RepairRules.RepairReplicas),
            new("take-over", SetRules.TakeOverShard),
            new("orphan-statefulset", StorageRules.OrphanStatefulSet),
            new("begin", SetRules.BeginRollout),
            new("new-shards", SetRules.CreateMissingShards),
            new("orphaned-shard", SetRules.AdoptOrphanedShard),
            new("statefulset", SetRules.UpdateStatefulSet),
            new("restart-outdated", domainRules.RestartOutdated),
            // Verify that the desired state is fully applied.
            new("replicas", ReplicaRules.WaitForReplicas),
            .. domainRules.AfterReplicas,
            new("confirm", FileRules.ConfirmRollout),
            new("approval-over", LossRules.MarkApprovalUsed),
            new("configuration-rejected", FileRules.ReportRejection),
            new("volumes-grow", StorageRules.WaitForExpansion),
        ]);
    }

    /// <summary>The rule IDs in evaluation order.</summary>
    public ImmutableArray<string> RuleIds => _rules.Ids;

    /// <summary>Returns the decision and the ID of the rule that made it, or <c>converged</c> if no rule applies.</summary>
    public (Decision<ServerStep> Decision, string Rule) Decide(TContext context) => _rules.Decide(context);

    /// <inheritdoc cref="PostponedRules.Decide"/>
    public Decision<ServerStep>? DecideInstead(TContext context, ServerStep postponedStep, Func<ServerStep, bool> mayRun) =>
        PostponedRules.Decide(context, postponedStep, mayRun, () => _domainRules.RestartOutdated(context));

    /// <summary>
    /// Stores the loaded configuration as last known good. This step is skipped if <see cref="FileRules.ConfirmRollout"/> would run
    /// next, because that rule also stores the configuration.
    /// </summary>
    private Decision<ServerStep>? DecideConfirmationUnlessRedundant(TContext context)
    {
        var action = FileRules.ConfirmLoadedFiles(context);
        if (action is null)
        {
            return null;
        }

        var laterDecision = _rules.DecideAfter("keep-loaded", context);
        var isRedundant = laterDecision is Decision<ServerStep>.Act { Step: ServerStep.Confirm };
        return isRedundant ? null : action;
    }

    /// <summary>
    /// Implements the <c>report</c> drift mode. After the desired state has been fully applied, this rule blocks the steps of all later
    /// rules, because those steps would only correct drift. The rule does not block a change from Git, which proceeds until it is applied
    /// or rolled back.
    /// </summary>
    private Decision<ServerStep>? DecideInReportMode(TContext context)
    {
        if (!DriftRules.IsReportOnly(context))
        {
            return null;
        }

        var decision = _rules.DecideAfter(ReconcileBlockers.ReportOnly.Id, context);
        return decision is Decision<ServerStep>.Act { Step: var step } && !DriftRules.CompletesOwnChange(context, step)
            ? DriftRules.BlockInReportMode(context, step)
            : decision;
    }
}
