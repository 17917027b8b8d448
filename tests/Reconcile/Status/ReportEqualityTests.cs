using System.Collections;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Reconcile.Tests.Status;

/// <summary>The operator observes each cluster every few seconds, so it writes a report only if the report has changed.</summary>
public sealed class ReportEqualityTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Fact]
    public void Identical_reports_are_equal()
    {
        var lists = typeof(ClusterReport).GetProperties().Where(property => property.PropertyType.IsAssignableTo(typeof(IEnumerable)));
        Assert.All(lists, list => Assert.NotEmpty((IEnumerable)list.GetValue(Report())!));

        Assert.True(Report().EqualsIgnoringFigures(Report()));
        Assert.False(Report().EqualsIgnoringFigures(null));
    }

    [Fact]
    public void Comparison_ignores_member_figures_but_not_member_details()
    {
        var member = Report().Members[0];

        Assert.True(Report().EqualsIgnoringFigures(Report() with { Members = [member with { Figures = [new("index", 2, null, "2")] }] }));
        Assert.False(Report().EqualsIgnoringFigures(Report() with { Members = [member with { Detail = "does not answer" }] }));
    }

    [Fact]
    public void Change_to_any_other_report_field_is_detected()
    {
        var report = Report();
        ClusterReport[] others =
        [
            report with
            {
                Phase = ClusterPhase.Blocked,
            },
            report with
            {
                Blocker = new(ReconcileBlockers.PassFailed, "no answer", "wait"),
            },
            report with
            {
                Conditions = [report.Conditions[0] with { Status = false }, report.Conditions[1]],
            },
            report with
            {
                Health = [report.Health[0] with { IsObserved = false }],
            },
            report with
            {
                Members = [.. report.Members, report.Members[0]],
            },
            report with
            {
                SelectedResources = [],
            },
            report with
            {
                Volumes = [],
            },
            report with
            {
                Certificates = [report.Certificates[0] with { Expires = Start }],
            },
            report with
            {
                Remaining = ["another", "then another"],
            },
            report with
            {
                History = [],
            },
            report with
            {
                Drifts = [report.Drifts[0] with { ResolvedAt = Start }],
            },
            report with
            {
                Findings = ["another"],
            },
        ];

        Assert.All(others, other => Assert.False(report.EqualsIgnoringFigures(other)));
    }

    /// <summary>Creates a report with an item in every list. Each call allocates new lists.</summary>
    private static ClusterReport Report() =>
        new()
        {
            Cluster = new("etcd", "default", "orders"),
            Path = "orders.yaml",
            Revision = "abc",
            CompletedRevision = "ab",
            AcceptedRevision = "accepted",
            Uid = "uid",
            NextMember = "orders-1",
            Spec = "{}",
            CurrentStep = "a step",
            Desired = "1 member",
            Phase = ClusterPhase.Converged,
            Summary = "1/1 healthy",
            Conditions =
            [
                new("Ready", true, "Converged", "all is well") { Since = Start },
                new(HealthCheck.Rules.Type, false, "Failing", "a rule fails"),
            ],
            Volumes = [("data", Start.UtcDateTime)],
            Health = [new(HealthCheck.Rules, [])],
            Members = [new("orders-0", "leader", "3.5.16", true, "healthy") { Figures = [new("index", 1, null, "1")] }],
            SelectedResources = [new("part", "part.yaml:1", true, "at work")],
            Certificates = [new("orders-tls-0", Start.AddDays(9), Start.AddDays(6))],
            Remaining = ["a step", "then another"],
            Blocker = new(ReconcileBlockers.PassFailed, "an error", "wait"),
            History = [new(Start, false, "Converged", "all is well")],
            Drifts =
            [
                new(
                    new("Service/orders", "spec", DriftClass.Drift, "1", "2", new("kubectl", "Update", null), true, "reverted"),
                    Start,
                    null,
                    "reverted",
                    "now"
                ),
            ],
            Skipped = [new("orders.yaml:9: a rule is skipped")],
            Findings = ["orders.yaml:1:1: a finding"],
            FindingDetails = [new(default, default, "", "a finding", "a-rule")],
        };
}
