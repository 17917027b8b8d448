using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.TestKit;

/// <summary>
/// Asserts that a review's verdict, risks, advice and exit code agree with each other and with the plans. The expected values are derived
/// from the plans here, without the code that computes the verdict.
/// </summary>
public static class VerdictAgreement
{
    /// <summary>Checks the review of a pull request that consists of one plan.</summary>
    public static void Check(PlanForecast plan) =>
        Check(
            new Review
            {
                Head = plan.Commit,
                TotalClusterCount = 1,
                Clusters = [new(plan.Cluster, ManifestChangeKind.Changed, [], plan) { Skipped = plan.Skipped }],
            }
        );

    public static void Check(Review review)
    {
        if (ListViolations(review).FirstOrDefault() is { } violation)
        {
            Assert.Fail($"{violation} ({review.Verdict}, exit code {review.ExitCode}):\n{ReviewMarkdown.Render(review, 10_000)}");
        }
    }

    private static IEnumerable<string> ListViolations(Review review)
    {
        var verdict = review.Verdict;
        var advice = verdict.ToAdvice();
        var code = review.ExitCode;
        var plans = review.Clusters.Select(cluster => cluster.Plan).OfType<PlanForecast>().ToList();
        var steps = plans.SelectMany(plan => plan.Steps).ToList();

        var isRejected =
            review.Blocker is not null
            || review.Findings.Any(finding => finding.Severity == FindingSeverity.Error)
            || review.Clusters.Any(cluster => !cluster.Skipped.IsEmpty)
            || plans.Exists(plan => plan is { Verdict: PlanVerdict.Refused, Stop.Approval: null });
        var isUnknown = review.Clusters.Any(cluster => cluster.Error is not null) || Ends(PlanVerdict.Unknown);

        // A cluster that would skip a resource is refused, even if the rest of its plan is unknown.
        var isUnchecked = review.Clusters.Any(cluster =>
            cluster.Skipped.IsEmpty && cluster is { Error: not null } or { Plan.Verdict: PlanVerdict.Unknown }
        );
        var needsApproval = review.HoldReason is not null || plans.Exists(plan => plan.Stop?.Approval is not null);
        var isUnplanned = review.Clusters.Any(cluster => cluster is { Plan: null, Error: null, Change: not ManifestChangeKind.Removed });
        var completes = !isRejected && !isUnknown && !needsApproval && !Ends(PlanVerdict.Waits);
        var mayMerge = completes && !isUnplanned;
        var needsCommit = isRejected || needsApproval;
        var hasChanges =
            Ends(PlanVerdict.Changes)
            || Ends(PlanVerdict.ReportOnly)
            || plans.Exists(plan => plan is { IsStopped: false, ChangeEffects.IsEmpty: false });
        var removes = review.Clusters.Any(cluster => cluster.Change == ManifestChangeKind.Removed);
        var effects = plans.SelectMany(plan => plan.ChangeEffects).ToList();
        var isPermanent =
            steps.Exists(step => !step.Reversible || step.Risk == RiskClass.Data)
            || effects.Exists(effect => effect.Kind is EffectKind.Irreversible or EffectKind.DataLoss);
        var isRisky = removes || isPermanent || effects.Count > 0 || steps.Exists(step => step.Risk == RiskClass.Outage);

        (bool Holds, string Rule)[] rules =
        [
            (plans.TrueForAll(HasMatchingStop), "A plan must have a stop exactly if it does not converge"),
            (steps.SelectMany(step => step.ListEffects()).All(StatesLoss), "An effect must state a loss instead of quoting its step"),
            (review.Clusters.All(cluster => cluster.Verdict <= verdict), "No cluster may be rated worse than the pull request"),
            ((advice == MergeAdvice.DoNotMerge) == isRejected, "The check must fail exactly if a change is rejected"),
            ((advice == MergeAdvice.Merge) == (mayMerge && !isRisky), "A merge must be advised exactly if it completes without risk"),
            ((advice == MergeAdvice.MergeWithCare) == (mayMerge && isRisky), "A risky change that completes must pass with a notice"),
            ((verdict == ReviewVerdict.Irreversible) == (mayMerge && isPermanent), "The heading must report a permanent step"),
            ((verdict == ReviewVerdict.Unknown) == (isUnknown && !isRejected), "An unknown plan must be reported as unknown"),
            (verdict != ReviewVerdict.Safe || !Ends(PlanVerdict.Suspended), "The heading must report a suspended cluster"),
            (verdict != ReviewVerdict.Safe || review.NotChecked.IsEmpty, "A change with a skipped check must not be safe"),
            (verdict != ReviewVerdict.NothingToDo || steps.Count == 0, "A plan with steps must not be reported as empty"),
            ((code == ExitCode.Error) == isUnchecked, "Exit code 2 must mean that a plan is unknown"),
            ((code == ExitCode.Blocked) == (needsCommit && !isUnchecked), "Exit code 4 must mean that a commit is needed"),
            ((code == ExitCode.Unmanaged) == (removes && !needsCommit && !isUnchecked), "Exit code 5 must mean that a manifest is removed"),
            (code != ExitCode.Changes || hasChanges || isUnplanned || steps.Count > 0, "Exit code 1 must mean that a cluster differs"),
            (code != ExitCode.Progressing || (verdict == ReviewVerdict.Waits && !hasChanges), "Exit code 3 must mean that changes wait"),
            (code != ExitCode.Success || (mayMerge && !hasChanges), "Exit code 0 must mean that no change is planned or stopped"),
        ];
        return rules.Where(rule => !rule.Holds).Select(rule => rule.Rule);

        bool Ends(PlanVerdict ending) => plans.Exists(plan => plan.Verdict == ending);
    }

    public static bool StatesLoss(PlanEffect effect) =>
        effect.Text.Length > 0 && effect.Text != effect.Step?.Sentence && !effect.Text.StartsWith("none", StringComparison.Ordinal);

    private static bool HasMatchingStop(PlanForecast plan) =>
        (plan.Stop is null) == (plan.Verdict is PlanVerdict.NothingToDo or PlanVerdict.Changes);
}
