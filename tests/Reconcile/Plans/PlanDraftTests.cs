using static GitOpsOperator.Reconcile.Tests.Plans.SamplePlans;

namespace GitOpsOperator.Reconcile.Tests.Plans;

public sealed class PlanDraftTests
{
    [Fact]
    public void Findings_are_merged_without_changing_the_ending()
    {
        var findings = new PlanFindings { Effects = [PlanEffect.AtRisk("too few nodes")], NotChecked = ["quotas"] };

        var plan = new PlanDraft(
            Change with
            {
                NotChecked = ["faults"],
            },
            [findings, findings, PlanFindings.FromNote("a window")]
        ).Conclude();

        Assert.Equal((PlanVerdict.Changes, null), (plan.Verdict, plan.Stop));
        Assert.Equal(findings.Effects, plan.Effects);
        Assert.Equal<string>(["faults", "quotas"], plan.NotChecked);
        Assert.Equal<string>(["a window"], plan.Assumptions);
    }

    [Fact]
    public void Pending_commit_stops_an_idle_plan_and_only_warns_of_other_steps()
    {
        var idle = new PlanDraft(Idle, []) { PendingCommit = Wait }.Conclude();
        var busy = new PlanDraft(Change, []) { PendingCommit = Wait }.Conclude();

        Assert.Equal((PlanVerdict.Waits, Wait, 0), (idle.Verdict, idle.Stop, idle.Warnings.Length));
        Assert.Equal((PlanVerdict.Changes, null, 1), (busy.Verdict, busy.Stop, busy.Warnings.Length));
        Assert.Equal(
            Approval,
            new PlanDraft(Change, []) { PendingCommit = Approval }
                .Conclude()
                .Stop
        );
    }

    [Fact]
    public void Reported_blocker_replaces_the_simulated_steps()
    {
        var plan = new PlanDraft(Change, []) { ReportedBlocker = (Shrinking, PlanVerdict.Refused) }.Conclude();

        Assert.Equal((PlanVerdict.Refused, Shrinking), (plan.Verdict, plan.Stop));
        Assert.Empty(plan.Steps);
    }

    [Fact]
    public void Revert_that_is_refused_or_needs_an_approval_makes_a_change_irreversible()
    {
        Assert.Equal(EffectKind.Irreversible, Assert.Single(PlanFindings.FromRevert(Change, StopAt(Approval)).Effects).Kind);
        Assert.Equal(
            EffectKind.Irreversible,
            Assert.Single(PlanFindings.FromRevert(Change, StopAt(Shrinking, PlanVerdict.Refused)).Effects).Kind
        );
    }

    [Theory]
    [InlineData(PlanVerdict.Waits)]
    [InlineData(PlanVerdict.Unknown)]
    public void Revert_without_a_result_is_a_skipped_check(PlanVerdict verdict) =>
        Assert.Single(PlanFindings.FromRevert(Change, StopAt(Wait, verdict)).NotChecked);

    [Fact]
    public void Revert_that_completes_or_meets_the_blocker_of_the_change_has_no_findings()
    {
        Assert.Same(PlanFindings.None, PlanFindings.FromRevert(Change, Change));
        Assert.Same(PlanFindings.None, PlanFindings.FromRevert(StopAt(Approval), StopAt(Approval)));
    }
}
