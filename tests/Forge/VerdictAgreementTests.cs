using GitOpsOperator.Cli.Results;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;

namespace GitOpsOperator.Forge.Tests;

/// <summary>The heading, risk, advice, commit status and exit code of a review agree for every combination of inputs.</summary>
public sealed class VerdictAgreementTests
{
    private static readonly Dictionary<MergeAdvice, CommitState> States = new()
    {
        [MergeAdvice.Merge] = CommitState.Success,
        [MergeAdvice.MergeWithCare] = CommitState.Notice,
        [MergeAdvice.Wait] = CommitState.Pending,
        [MergeAdvice.ActFirst] = CommitState.ActionRequired,
        [MergeAdvice.DoNotMerge] = CommitState.Failure,
    };

    [Fact]
    public void Outputs_agree_for_up_to_one_cluster()
    {
        var reviews = ReviewInputs.All(0).Concat(ReviewInputs.All(1)).ToList();

        reviews.ForEach(Check);

        Assert.Equal(Enum.GetValues<ReviewVerdict>(), reviews.Select(review => review.Verdict).Distinct().Order());
    }

    [Fact]
    public void Comment_names_what_blocks_a_change_after_its_approval()
    {
        var review = ReviewInputs.All(1).First(candidate => candidate is { Clusters: [{ Plan.Stop.Approval: not null }], Blocker: null });
        var approvedPlan = review.Clusters[0].Plan! with { Stop = new(new("quota"), "the quota is exceeded", "Raise it") };

        var comment = ReviewMarkdown.Render(
            review with
            {
                Clusters = [review.Clusters[0] with { PlanAfterApproval = approvedPlan }],
            },
            10_000
        );

        Assert.Contains("the quota is exceeded", comment.Split("**After approval**")[1], StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public void Outputs_agree_for_every_pair_of_clusters()
    {
        foreach (var review in ReviewInputs.All(2))
        {
            Check(review);
        }
    }

    /// <summary><see cref="VerdictAgreement"/> checks the review's exit code, so nothing that the command adds may change it.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public void Plan_for_a_revision_exits_with_the_code_of_its_review()
    {
        foreach (var review in ReviewInputs.All(0).Concat(ReviewInputs.All(1)))
        {
            var result = new CommandResult();
            result.Add(review);

            Assert.Equal(review.ExitCode, ExitCodes.From(result.Verdict));
        }
    }

    /// <summary>For a suspended cluster, the steps can only be certificate renewals, which do not affect the exit code of a plan.</summary>
    [Fact]
    public void Plan_has_the_same_exit_code_with_and_without_a_revision()
    {
        var plans = ReviewInputs.Plans(new("etcd", "default", "orders"));
        foreach (var plan in plans.Where(plan => plan.Verdict != PlanVerdict.Suspended || plan.Steps.IsEmpty))
        {
            var reviewed = new ClusterReview(plan.Cluster, ManifestChangeKind.Changed, [], plan).Verdict.ToCommandVerdict();
            var direct = new CommandResult();
            direct.Add(plan);

            Assert.Equal((plan.Verdict, plan.Stop, ExitCodes.From(reviewed)), (plan.Verdict, plan.Stop, ExitCodes.From(direct.Verdict)));
            Assert.True(plan.Verdict != PlanVerdict.Suspended || direct.Verdict == Verdict.Done);
        }
    }

    private static void Check(Review review)
    {
        VerdictAgreement.Check(review);
        var verdict = review.Verdict;
        Assert.Equal(States[verdict.ToAdvice()], PullOutcome.CreateStatus("context", review, null).State);
        foreach (var cluster in review.Clusters)
        {
            CheckText(cluster, verdict);
        }
    }

    /// <summary>Checks that the rendered risk and advice do not lose or contradict the typed values.</summary>
    private static void CheckText(ClusterReview cluster, ReviewVerdict overall)
    {
        var advice = AdviceMessages.DescribeNextSteps(cluster, overall);
        Assert.NotEmpty(advice);
        Assert.Equal(overall.ToAdvice() == MergeAdvice.DoNotMerge, Has(advice, "Do not merge"));
        Assert.True(overall.AllowsMerge() || !(Has(advice, "merge this pull request.") || Has(advice, "approves them")), advice);

        var risk = RiskMessages.Describe(cluster);
        var risks = (cluster.Plan?.Steps ?? []).Select(step => step.Risk).ToList();
        Assert.Equal(cluster.Verdict == ReviewVerdict.Refused, Has(risk, "refused"));
        Assert.Equal(risks.Contains(RiskClass.Data), Has(risk, "deletes"));
        Assert.Equal(risks.Contains(RiskClass.Outage), Has(risk, "outage"));
        Assert.Equal(cluster.Verdict <= ReviewVerdict.Safe, risk == "none");
    }

    private static bool Has(string text, string words) => text.Contains(words, StringComparison.Ordinal);
}
