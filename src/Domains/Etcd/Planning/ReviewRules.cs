using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// A change that was reviewed is taken over only while its plan is no worse than the reviewed one. Until then what was accepted before
/// stays in force, so what is broken is repaired first, and with it the change is often as it was reviewed again.
/// </summary>
internal static class ReviewRules
{
    /// <summary>Why what git says now is not taken over though no rule forbids it; null where it is in force, or may be.</summary>
    public static Blocked? WorseThanReviewed(EtcdPlanningContext context) =>
        Reviewed(context) is { } reviewed && context.WorseThanReviewed is { } worse ? new(PlanReview.Blocks(reviewed, worse)) : null;

    /// <summary>What was shown of the change that is to be taken over; null where it was not reviewed, or where nothing changes.</summary>
    public static ReviewedPlan? Reviewed(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { Accepted: { } accepted } record || accepted.Spec == context.Desired.Spec)
        {
            return null;
        }

        return record.Held is { } held && IsStillPostponed(held, context.Desired) ? held.Reviewed : context.Desired.Reviewed;
    }

    /// <summary>
    /// Returns whether git still says what is held back. Whoever commits the document again without a review has seen why it waits, and
    /// means it.
    /// </summary>
    private static bool IsStillPostponed(HeldChange held, EtcdDesired desired) =>
        held.Spec == desired.Spec && (desired.Reviewed is not null || IsOfSameCommit(held, desired));

    private static bool IsOfSameCommit(HeldChange held, EtcdDesired desired) => held.Commit is null || held.Commit == desired.Source.Commit;

    /// <summary>Written down before anything else, so that it stays held back when the operator is started anew.</summary>
    public static Decision<EtcdStep>? Postpone(EtcdPlanningContext context, string worse)
    {
        if (context.Record.Held is { } held && held.Spec == context.Desired.Spec && IsOfSameCommit(held, context.Desired))
        {
            return null;
        }

        return Write(
            context,
            context.Record with
            {
                Held = new(context.Desired.Spec, Reviewed(context)!) { Commit = context.Desired.Source.Commit },
            },
            $"the document of {PlanText.ShortCommit(context.Desired.Source.Commit)} is held back, its plan is worse than what was "
                + $"reviewed: {worse}"
        );
    }
}
