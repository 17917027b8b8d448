using GitOpsOperator.Cli.Status;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Operator.Tests.Rollouts.Health;

/// <summary>Tests how failed health checks appear in <c>status</c> and on the status branch.</summary>
public sealed class HealthStatusTests
{
    [Fact]
    public void Status_shows_a_converged_cluster_without_an_Alertmanager_as_degraded()
    {
        var report = Failing(HealthCheck.Alerts);
        var status = new OperatorStatusDto { Clusters = [ClusterReportDto.FromFullReport(report)] };

        var table = StatusText.Format(status, TerminalColors.Disabled);
        var details = StatusText.Format(status, status.Clusters[0], TerminalColors.Disabled);

        Assert.StartsWith("prometheus/a/main: Degraded: the cause\n", table, StringComparison.Ordinal);
        Assert.DoesNotContain("Converged", table + details + StatusOverview.RenderRow(report, "file"), StringComparison.Ordinal);
        Assert.Contains("  alerting      the cause\n", details, StringComparison.Ordinal);
        Assert.Equal("Converged", status.Clusters[0].Phase);
    }

    [Fact]
    public void Monitors_without_targets_appear_only_in_the_details()
    {
        var status = new OperatorStatusDto { Clusters = [ClusterReportDto.FromFullReport(Failing(HealthCheck.Targets))] };

        Assert.DoesNotContain("Degraded", StatusText.Format(status, TerminalColors.Disabled), StringComparison.Ordinal);
        Assert.Contains(
            "  targets       the cause\n",
            StatusText.Format(status, status.Clusters[0], TerminalColors.Disabled),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Status_file_has_the_condition_but_no_suspected_problems()
    {
        var report = Failing(HealthCheck.Rules);
        var suspecting = report with { Health = [new(HealthCheck.Rules, [new("key", "RulesFailing", "another rule fails")])] };

        var file = Assert.Single(StatusFiles.Render(report, "file")).Value;

        Assert.Equal(file, Assert.Single(StatusFiles.Render(suspecting, "file")).Value);
        Assert.Equal("the cause", StatusFiles.ParseReport(file)!.Degradation?.Message);
    }

    private static ClusterReport Failing(HealthCheck check) =>
        new()
        {
            Cluster = new("prometheus", "a", "main"),
            Desired = "1 replica",
            Phase = ClusterPhase.Converged,
            Summary = "1/1 ready",
            Conditions = [new(check.Type, false, "Failing", "the cause")],
        };
}
