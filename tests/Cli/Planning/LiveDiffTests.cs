using GitOpsOperator.Cli.Planning;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Cli.Tests.Planning;

/// <summary><c>diff --config</c> distinguishes a manifest that is only accepted from a manifest that is fully applied.</summary>
public sealed class LiveDiffTests
{
    [Theory]
    [InlineData(PlanVerdict.NothingToDo, 0, null, null, true)]
    [InlineData(PlanVerdict.Changes, 2, null, null, false)]
    [InlineData(PlanVerdict.Changes, 1, null, DriftClass.Drift, true)]
    [InlineData(PlanVerdict.Waits, 0, "update-failed", null, false)]
    [InlineData(PlanVerdict.Refused, 0, "rendering-refused", DriftClass.Drift, false)]
    [InlineData(PlanVerdict.Changes, 0, null, DriftClass.Intent, false)]
    [InlineData(PlanVerdict.Changes, 2, null, DriftClass.Admission, false)]
    public void Accepted_manifest_counts_as_applied_once_only_drift_remains(
        PlanVerdict verdict,
        int restarts,
        string? rule,
        DriftClass? difference,
        bool isFollowed
    )
    {
        var stop = rule is null ? null : new Blocker(new BlockerRule(rule), "reason", "remediation");
        var plan = new PlanForecast(new("etcd", "default", "orders"), "", "", [], [], new(0, 0, 0, restarts), [], verdict, stop)
        {
            Noun = "member",
        };

        var fact = new DriftFact("Service/orders", "spec", difference.GetValueOrDefault(), "1", "2", null, Reverts: false, "kept");
        var entry = new DriftEntry(fact, DateTimeOffset.UnixEpoch, ResolvedAt: null, fact.Action, When: null);

        Assert.Equal(isFollowed, LiveResults.IsApplied(plan, isSpecChanged: false, difference is null ? [] : [entry]));
    }

    [Fact]
    public void Optional_approval_is_shown_as_a_remediation_but_is_not_required()
    {
        var rule = new BlockerRule("member-without-node");
        var offering = new Blocker(rule, "reason", $"Bring the node back, or add {ClusterManifest.ApprovalAnnotation}");

        var problem = Problem.FromUnappliedChange(new("etcd", "default", "orders"), offering, isRefused: false, activity: "");

        Assert.Equal(Verdict.Waiting, problem.Verdict);
        Assert.EndsWith($"reason. {offering.Remediation}", problem.Text, StringComparison.Ordinal);
    }
}
