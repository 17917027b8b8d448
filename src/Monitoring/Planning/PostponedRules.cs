using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>Rules that apply only while the planner's step is postponed, for example until a maintenance window opens.</summary>
internal static class PostponedRules
{
    /// <summary>Returns a step that may run instead, a blocker to report with the postponement, or null.</summary>
    public static Decision<ServerStep>? Decide(
        ServerComparison context,
        ServerStep postponedStep,
        Func<ServerStep, bool> mayRun,
        Func<Decision<ServerStep>?> restartOutdated
    )
    {
        // If even a non-disruptive step cannot run, the operator is stopped.
        if (!mayRun(new ServerStep.Begin()))
        {
            return null;
        }

        // The planner proposes a change to a workload only after all checks for approvals and reviews have passed.
        var decision = postponedStep switch
        {
            { Purpose: StepPurpose.Repair } => new Act(postponedStep with { IsUrgent = true }),
            ServerStep.ApplySet or ServerStep.OrphanStatefulSet or ServerStep.TakeOver => RepairWorkloads(),
            _ => null,
        };
        return decision is Act { Step: var step } && !mayRun(step) ? null : decision;

        Decision<ServerStep>? RepairWorkloads() =>
            (RecreateSet(context) ?? FinishUpgrade(context, postponedStep, restartOutdated)) ?? RepairRules.BlockVersionChange(context);
    }

    private static Decision<ServerStep>? RecreateSet(ServerComparison context) =>
        context.Live.Shards.Any(context.IsLost) ? SetRules.BeginRollout(context) ?? SetRules.CreateMissingShards(context) : null;

    /// <summary>
    /// Finishes an upgrade that a newer commit has interrupted. The replicas on the old version may be unable to load the published files,
    /// so they restart with the template that their workload already has. A failing replica restarts even if no upgrade is under way.
    /// </summary>
    private static Act? FinishUpgrade(ServerComparison context, ServerStep postponedStep, Func<Decision<ServerStep>?> restartOutdated)
    {
        bool IsUpgraded(ShardLive shard) => !shard.Set!.IsUpstream && shard.Set.Version == context.Pods.DesiredVersion;
        if (postponedStep.Purpose != StepPurpose.NewRollout || !context.Pods.Active.All(IsUpgraded))
        {
            return null;
        }

        var (failingShard, failing) = context.Pods.Outdated.FirstOrDefault(entry => RepairRules.IsFailing(entry.Replica));
        if (failing is not null)
        {
            return new(context.Pods.CreateRestartStep(failingShard, failing) with { Purpose = StepPurpose.Repair, IsUrgent = true });
        }

        var versions = context.Pods.ManagedReplicas.Select(entry => entry.Replica.Server?.Version).OfType<string>().Distinct();
        var isInProgress = versions.Count() > 1 && context.Pods.CurrentReplicas.All(entry => ProcessComparison.IsReady(entry.Replica));
        return isInProgress && restartOutdated() is Act { Step: ServerStep.Restart restart } ? new(restart with { IsUrgent = true }) : null;
    }
}
