using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>Rules that start a reviewed change only if its current plan is no worse than the reviewed plan.</summary>
internal static class ReviewRules
{
    public static Decision<ServerStep>? HoldIfWorseThanReviewed(ServerComparison context, Func<PlanForecast> computePlan)
    {
        if (HasStarted(context) || IsApplied(context))
        {
            return null;
        }

        var commit = context.Desired.Commit;
        var isAlreadyHeld = context.Live.HeldChange?.MatchesManifest(context.Pods.DesiredHash, commit) == true;
        var heldChange = isAlreadyHeld ? context.Live.HeldChange : null;
        if (ReviewHold.Decide(heldChange?.Reviewed ?? context.Desired.Reviewed, computePlan) is not { } hold)
        {
            return null;
        }

        return heldChange?.Commit is null
            ? new Act(new ServerStep.HoldBack(new(context.Pods.DesiredHash, hold.Reviewed) { Commit = commit }))
            : new Blocked(hold.Blocker);
    }

    /// <summary>Returns whether the change has already started, or is the first deployment. Such a change is never put on hold.</summary>
    private static bool HasStarted(ServerComparison context) =>
        context.Live.ReachedHash is null || context.Live.PublishedDigest != context.Live.Confirmed?.Digest;

    private static bool IsApplied(ServerComparison context) =>
        context.Pods.IsRolledOut && context.Live.Confirmed?.Digest == context.FilePlan.Desired!.Digest;
}
