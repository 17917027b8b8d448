namespace GitOpsOperator.Cli.Tests.Status;

/// <summary>Covers the warnings that <c>sync</c> prints for a cluster that matches Git.</summary>
public sealed class HealthWarningTests
{
    [Fact]
    public void Failed_backup_and_checks_without_a_success_are_reported_without_failing_the_command()
    {
        var report = ClusterReport.CreateUnobserved(new("toy", "default", "a"), revision: null) with
        {
            Conditions =
            [
                new("BackedUp", Status: false, "Failed", "The backup failed"),
                new("AlertsDelivered", Status: null, "Observing", "The observation is too short"),
                new("RulesEvaluated", Status: false, "Failing", "A rule fails"),
                new("TargetsDiscovered", Status: null, "Observing", "The observation is too short"),
                new("TargetsScraped", Status: true, "Working", "All targets are up"),
            ],
        };

        Problem[] expected =
        [
            new(Verdict.Done, "toy/a: warning: A rule fails"),
            new(Verdict.Done, "toy/a: warning: The backup failed"),
            new(Verdict.Done, "Not checked: the health of toy/a (alerting, targets)."),
        ];
        Assert.Equal(expected, Problem.FromHealth(report));
    }
}
