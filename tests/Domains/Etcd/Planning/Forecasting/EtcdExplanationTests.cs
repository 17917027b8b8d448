using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Domains.Etcd.Tests.Planning.Maintenance;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Forecasting;

public sealed class EtcdExplanationTests
{
    [Fact]
    public void Explanation_lists_member_state_safety_checks_and_the_next_step()
    {
        var desired = EtcdTestStates.Desired(3, version: "3.5.30");
        var live = EtcdTestStates.Until(desired, EtcdTestStates.Running(3), l => l.Record!.Intent is EtcdIntent.Update) with
        {
            IsSettled = true,
        };

        var text = EtcdExplanation.Write(desired, live, EtcdTestStates.Hashes);

        Assert.Contains("orders-0: leader, 3.5.16, healthy", text, StringComparison.Ordinal);
        Assert.Contains("in progress: restarting orders-1", text, StringComparison.Ordinal);
        Assert.Contains("Safety checks for step: restart orders-1 with 3.5.30", text, StringComparison.Ordinal);
        Assert.Matches("  ok   quorum-after: .*2 of 3 .*quorum requires 2", text);
        Assert.Contains("  step: restart orders-1 with 3.5.30\n  decided by rule update-in-flight", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3.5.16", "restart orders-1 with the desired configuration (data is kept)")]
    [InlineData("3.5.30", "restart orders-1 with 3.5.30")]
    public void Restart_of_an_unresponsive_member_names_the_version_only_if_it_changes(string version, string expected)
    {
        var restart = new EtcdStep.UpdateMember(
            1,
            From: null,
            EtcdTestStates.Desired(3, version: version).Spec.Version,
            IsIrreversible: false
        );

        Assert.Equal(expected, restart.Describe(EtcdTestStates.Running(3)).Sentence);
    }

    [Fact]
    public void Explanation_names_the_failing_safety_check()
    {
        var desired = EtcdTestStates.Desired(5);
        var accepted = EtcdTestStates.Running(3) with { Record = EtcdTestStates.Running(3).Record! with { Accepted = desired.Source } };
        var moving = accepted with { Shared = EtcdTestStates.Hashes.Shared(desired.ToTarget(), 3), IsSettled = false };

        var text = EtcdExplanation.Write(desired, moving, EtcdTestStates.Hashes);

        Assert.Contains("  stop settled: the cluster is still stabilizing", text, StringComparison.Ordinal);
        Assert.Contains("remediation: ", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Explanation_of_a_blocked_cluster_names_the_rule_and_remediation()
    {
        var text = EtcdExplanation.Write(
            EtcdTestStates.Desired(3),
            AlarmTests.Alarmed(EtcdTestStates.Running(3), "NOSPACE", 1),
            EtcdTestStates.Hashes
        );

        Assert.Contains("blocked [no-space]", text, StringComparison.Ordinal);
        Assert.Matches(@"remediation: .*increase options\.quotaBackendBytes", text);
    }

    [Fact]
    public void Explanation_of_a_converged_cluster_reports_no_action() =>
        Assert.EndsWith(
            "Next action\n  no action: the live state matches the desired state\n",
            EtcdExplanation.Write(EtcdTestStates.Desired(3), EtcdTestStates.Running(3), EtcdTestStates.Hashes),
            StringComparison.Ordinal
        );
}
