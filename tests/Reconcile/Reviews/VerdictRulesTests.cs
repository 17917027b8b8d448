using System.Text.RegularExpressions;
using GitOpsOperator.Preview;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Reconcile.Reviews.Text;
using static GitOpsOperator.Reconcile.Tests.Plans.SamplePlans;

namespace GitOpsOperator.Reconcile.Tests.Reviews;

public sealed class VerdictRulesTests
{
    [Theory]
    [InlineData(ReviewVerdict.Safe)]
    [InlineData(ReviewVerdict.Outage, EffectKind.Outage)]
    [InlineData(ReviewVerdict.AtRisk, EffectKind.Outage, EffectKind.AtRisk)]
    [InlineData(ReviewVerdict.Irreversible, EffectKind.Irreversible, EffectKind.AtRisk)]
    [InlineData(ReviewVerdict.Irreversible, EffectKind.DataLoss)]
    [InlineData(ReviewVerdict.Unknown, (EffectKind)99)]
    public void Most_severe_effect_decides_the_verdict(ReviewVerdict verdict, params EffectKind[] kinds) =>
        Assert.Equal(verdict, CreateReview(WithEffects(Change, kinds)).Verdict);

    [Fact]
    public void Step_has_the_effects_that_it_declares_and_those_that_the_simulation_shows()
    {
        var step = Restart with { Risk = RiskClass.Data, InterruptsService = true };

        Assert.Equal([EffectKind.DataLoss, EffectKind.Outage], step.ListEffects().Select(effect => effect.Kind));
        Assert.Equal(EffectKind.Irreversible, Assert.Single((Restart with { Rollback = null }).ListEffects()).Kind);
    }

    [Fact]
    public void Skipped_check_of_a_plan_or_a_review_rules_out_safe()
    {
        Assert.Equal(ReviewVerdict.PartlyChecked, CreateReview(Change with { NotChecked = ["nodes"] }).Clusters[0].Verdict);
        Assert.Equal(ReviewVerdict.PartlyChecked, (CreateReview(Change) with { SkippedChecks = ["shards"] }).Verdict);
    }

    [Theory]
    [InlineData(AlertLossKind.Outage, ReviewVerdict.Outage, "Outage: A, B lose: the cause")]
    [InlineData(AlertLossKind.AtRisk, ReviewVerdict.AtRisk, "At risk: A, B lose: the cause")]
    [InlineData(AlertLossKind.Undecided, ReviewVerdict.PartlyChecked, "Partly checked.")]
    public void Loss_of_an_alert_decides_the_verdict(AlertLossKind kind, ReviewVerdict verdict, string headline)
    {
        var loss = new AlertLoss(kind, "lose", "the cause") { Alert = "A" };

        var review = CreateReview(Change) with { Alerts = AlertPreview.Empty with { Losses = [loss, loss with { Alert = "B" }] } };

        Assert.Equal(verdict, review.Verdict);
        Assert.StartsWith(headline, ReviewMessages.DescribeVerdict(review), StringComparison.Ordinal);
    }

    [Fact]
    public void Advice_keeps_a_change_safe() =>
        Assert.Equal(ReviewVerdict.Safe, CreateReview(Change with { Warnings = ["set minReadySeconds"] }).Verdict);

    [Fact]
    public void Safe_headline_counts_the_warnings_of_plans_and_of_new_alerts()
    {
        var route = new AlertRoute([new("null", Integrations: "")]) { LosesAlerts = true };
        var rule = new RulePreview(null, "Down", Before: null, new(new(), route, route)) { Name = "Down" };
        var review = CreateReview(Change with { Warnings = ["set minReadySeconds"] });

        Assert.EndsWith("1 of 1 cluster", ReviewMessages.DescribeVerdict(CreateReview(Change)), StringComparison.Ordinal);
        Assert.Matches(
            "^Safe: .*, with 2 warnings$",
            ReviewMessages.DescribeVerdict(review with { Alerts = AlertPreview.Empty with { Rules = [rule] } })
        );
    }

    [Fact]
    public void Partial_loss_does_not_hide_a_silenced_alert()
    {
        AlertLoss[] losses =
        [
            new(AlertLossKind.AtRisk, "would lose some series", "the cause"),
            AlertLoss.CannotFire("the cause") with
            {
                Alert = "A",
            },
        ];

        var review = CreateReview(Change) with { Alerts = AlertPreview.Empty with { Losses = [.. losses] } };

        Assert.StartsWith("Outage: A can no longer fire", ReviewMessages.DescribeVerdict(review), StringComparison.Ordinal);
    }

    [Fact]
    public void Lost_alert_leads_the_headline_although_a_rollout_is_at_risk()
    {
        var review = CreateReview(WithEffects(Change, EffectKind.AtRisk)) with
        {
            Alerts = AlertPreview.Empty with { Losses = [AlertLoss.CannotFire("the cause") with { Alert = "TargetDown" }] },
        };

        Assert.StartsWith("Outage: TargetDown", ReviewMessages.DescribeVerdict(review), StringComparison.Ordinal);
    }

    [Fact]
    public void Lost_alert_leads_the_headline_and_is_printed_once()
    {
        var review = CreateReview(WithEffects(Change, EffectKind.Outage)) with
        {
            Alerts = AlertPreview.Empty with { Losses = [AlertLoss.CannotFire("the cause") with { Alert = "TargetDown" }] },
        };

        Assert.Matches(@"^Outage: .*TargetDown.* \(and 1 more effect\)$", ReviewMessages.DescribeVerdict(review));
        Assert.Equal(1, Regex.Count(ReviewMarkdown.Render(review, 10_000), "TargetDown"));
    }

    [Fact]
    public void Headline_states_the_loss_instead_of_the_step()
    {
        var outage = Restart with { Risk = RiskClass.Outage, ClientImpact = "writes fail. Clients reconnect" };
        var upgrade = outage with { Rollback = null, PermanentLoss = "older releases cannot read the data" };

        Assert.Equal("Outage: writes fail", ReviewMessages.DescribeVerdict(CreateReview(Change with { Steps = [outage, outage] })));
        Assert.Equal(
            "Cannot be undone: older releases cannot read the data",
            ReviewMessages.DescribeVerdict(CreateReview(Change with { Steps = [upgrade] }))
        );
        Assert.Equal("Needs approval: it loses data", ReviewMessages.DescribeVerdict(CreateReview(StopAt(Approval))));
    }

    [Fact]
    public void Headline_without_changed_clusters_names_the_skipped_check()
    {
        var review = CreateReview(Idle) with { Clusters = [], SkippedChecks = ["the new content of Secret pager", "quota team"] };

        Assert.EndsWith(
            "Not checked: the new content of Secret pager (and 1 more item)",
            ReviewMessages.DescribeVerdict(review),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Shortened_values_show_their_difference()
    {
        var start = $"sum(rate({new string('x', 200)}[5m])) > ";
        var cluster = new ClusterReview(Cluster, ManifestChangeKind.Changed, [new("expr", $"{start}111", $"{start}222")], Change);

        var rows = ReviewMarkdown.Render(CreateReview(Change) with { Clusters = [cluster] }, 10_000).Split('\n');

        Assert.Equal(
            2,
            rows.Count(row => row.Contains("111 ", StringComparison.Ordinal) && row.Contains("222 ", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Risk_column_reports_the_end_of_failover() =>
        Assert.Equal(["no failover afterwards"], RiskMessages.ListRisks(Change with { EndsFailover = true }));

    [Fact]
    public void Unrecognized_ending_is_unknown() =>
        Assert.Equal(ReviewVerdict.Unknown, CreateReview(Change with { Verdict = (PlanVerdict)99 }).Verdict);

    [Fact]
    public void Stop_takes_precedence_over_effects() =>
        Assert.Equal(ReviewVerdict.NeedsApproval, CreateReview(WithEffects(StopAt(Approval), EffectKind.DataLoss)).Verdict);

    [Fact]
    public void Risk_without_a_step_passes_and_states_its_cause()
    {
        var review = CreateReview(WithEffects(Idle, EffectKind.AtRisk));

        Assert.Equal(MergeAdvice.MergeWithCare, review.Advice);
        Assert.Equal("At risk: the cause", ReviewMessages.DescribeVerdict(review));
        Assert.Contains("- at risk: the cause", ReviewMarkdown.Render(review, 10_000).Split("<details")[0], StringComparison.Ordinal);
    }

    [Theory, InlineData("FailOver", "**may lose** the latest writes"), InlineData("DeleteClaim", "**deletes** the data for orders-0")]
    public void Risk_distinguishes_a_failover_from_a_deletion(string kind, string risk) =>
        Assert.Equal([risk], RiskMessages.ListRisks(Change with { Steps = [Restart with { Kind = kind, Risk = RiskClass.Data }] }));

    [Fact]
    public void Limited_author_needs_the_name_of_every_effect()
    {
        var plan = WithEffects(Change, EffectKind.Outage, EffectKind.AtRisk, EffectKind.DataLoss);

        Assert.Equal(["atRisk", "cannotBeUndone", "outage"], PassingVerdicts.ListRequired(CreateReview(plan)).Order());
        Assert.Equal(["safe", "partlyChecked"], PassingVerdicts.ListRequired(CreateReview(Change with { NotChecked = ["nodes"] })));
    }

    [Fact]
    public void Headline_and_summary_count_the_same_steps()
    {
        var plan = Change with { Steps = [Restart with { Minor = true }, Restart, Restart with { Minor = true }] };

        Assert.StartsWith("Safe: 1 step ", ReviewMessages.DescribeVerdict(CreateReview(plan)), StringComparison.Ordinal);
        Assert.StartsWith("Plan: 1 step,", PlanText.FormatSummary(plan), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, ReviewVerdict.NothingToDo)]
    [InlineData(false, ReviewVerdict.LetsGo)]
    public void Removed_manifest_leaves_a_running_cluster_unless_it_is_deleted(bool isDeleted, ReviewVerdict verdict)
    {
        var review = CreateReview(Change) with { Clusters = [new(Cluster, ManifestChangeKind.Removed, []) { IsDeleted = isDeleted }] };

        Assert.Equal(verdict, review.Verdict);
        Assert.Equal(!isDeleted, ReviewMarkdown.Render(review, 10_000).Contains("keeps running", StringComparison.Ordinal));
    }

    [Fact]
    public void Headline_of_a_tombstone_without_a_deletion_policy_says_that_no_cluster_is_deleted()
    {
        var review = CreateReview(Change) with
        {
            Findings =
            [
                new(GitOpsOperator.Specs.Findings.FindingSeverity.Warning, new("a.yaml", 1, 1), "", "no effect", "deletion-policy"),
            ],
        };

        Assert.Matches("^Safe: .*No cluster is deleted", ReviewMessages.DescribeVerdict(review));
    }

    private static PlanForecast WithEffects(PlanForecast plan, params EffectKind[] kinds) =>
        plan with
        {
            ChangeEffects = [.. kinds.Select(kind => new PlanEffect(kind, "the cause"))],
        };

    private static Review CreateReview(PlanForecast plan) =>
        new()
        {
            Head = "c0ffee",
            TotalClusterCount = 1,
            Clusters = [new(Cluster, ManifestChangeKind.Changed, [], plan)],
        };
}
