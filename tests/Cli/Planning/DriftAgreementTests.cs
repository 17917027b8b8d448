using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Cli.Tests.Planning;

public sealed class DriftAgreementTests
{
    [Theory]
    [InlineData(DriftClass.Drift, 1)]
    [InlineData(DriftClass.Immutable, 1)]
    [InlineData(DriftClass.Domain, 1)]
    [InlineData(DriftClass.Intent, 0)]
    [InlineData(DriftClass.Foreign, 0)]
    [InlineData(DriftClass.Admission, 0)]
    public void Status_and_diff_count_the_same_differences(DriftClass cause, int count)
    {
        var fact = new DriftFact("StatefulSet/orders-0", "spec.replicas", cause, "1", "2", null, Reverts: false, "kept");
        var report = CreateReport(fact);

        var status = StatusText.Format(
            new OperatorStatusDto { Clusters = [ClusterReportDto.FromFullReport(report)] },
            TerminalColors.Disabled
        );
        var diff = CommandRoutes.RenderDrift(report.Cluster, report.Drifts);

        Assert.Matches($"3 members +{count}\\s", status);
        Assert.Equal(count == 0 ? PlanVerdict.NothingToDo : PlanVerdict.Changes, diff.Verdict);
        Assert.StartsWith(count == 0 ? "etcd/orders: matches" : "etcd/orders: 1 difference", diff.Text, StringComparison.Ordinal);
        Assert.Contains("StatefulSet/orders-0 spec.replicas", diff.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Comparison_that_did_not_run_is_never_shown_as_a_match()
    {
        var report = CreateReport(DriftFact.CreateNotChecked("etcd/members", "", "no quorum"));

        var status = StatusText.Format(
            new OperatorStatusDto { Clusters = [ClusterReportDto.FromFullReport(report)] },
            TerminalColors.Disabled
        );
        var diff = CommandRoutes.RenderDrift(report.Cluster, report.Drifts);

        Assert.Matches("3 members +unknown", status);
        Assert.Equal(PlanVerdict.Waits, diff.Verdict);
        Assert.All([diff.Text, diff.Markdown, diff.Json], output => Assert.Matches("(?s)not-checked.*no quorum", output));
        Assert.DoesNotMatch("matches|absent", diff.Text + diff.Markdown);
        Assert.EndsWith("| 0 | 0 | 0 | 1 |\n", DriftFiles.RenderRow(report, "default/orders"), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_format_shows_the_largest_volume_as_the_size_to_commit()
    {
        var fact = new DriftFact("PersistentVolumeClaim/data", "size", DriftClass.Immutable, "1Gi", "9Gi", null, Reverts: false, "kept");
        var report = CreateReport(fact with { LinesToKeep = [new("spec.storage.size", "9Gi"), new("spec.storage.size", "10Gi")] });

        var diff = CommandRoutes.RenderDrift(report.Cluster, report.Drifts);

        string[] outputs = [diff.Text, diff.Markdown, diff.Json, .. DriftFiles.Render(report, "default/orders").Values];
        Assert.All(outputs, output => Assert.Matches("(?s)spec:.+  storage:.+    size: 10Gi", output));
        Assert.All(outputs, output => Assert.DoesNotContain("size: 9Gi", output, StringComparison.Ordinal));
    }

    private static ClusterReport CreateReport(DriftFact fact) =>
        new()
        {
            Cluster = new("etcd", "default", "orders"),
            Desired = "3 members",
            Phase = ClusterPhase.Converged,
            Summary = "3/3 healthy",
            Drifts = [new DriftEntry(fact, DateTimeOffset.UnixEpoch, ResolvedAt: null, fact.Action, When: null)],
        };
}
