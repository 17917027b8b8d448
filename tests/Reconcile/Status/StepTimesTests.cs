using GitOpsOperator.Reconcile.Reviews.Text;

namespace GitOpsOperator.Reconcile.Tests.Status;

/// <summary>A plan shows estimated durations only if similar steps have run recently.</summary>
public sealed class StepTimesTests
{
    private static readonly ClusterKey Orders = new("toy", "default", "orders");

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Review_shows_durations_once_step_times_are_measured()
    {
        var times = new StepTimes(_time);
        Assert.Contains("tolerates no failures during 2 of 2 steps", Comment(times), StringComparison.Ordinal);

        Restart(times, "orders-0", TimeSpan.FromSeconds(50));
        Restart(times, "orders-1", TimeSpan.FromSeconds(70));
        times.EndMeasurement(Orders);

        Assert.Contains("tolerates no failures for about 2 min", Comment(times), StringComparison.Ordinal);
        Assert.Contains("duration: about 2 min", Comment(times), StringComparison.Ordinal);
    }

    [Fact]
    public void Estimate_counts_retries_as_one_step_and_excludes_blocked_steps()
    {
        var times = new StepTimes(_time);
        Restart(times, "orders-0", TimeSpan.FromHours(5));
        times.DiscardMeasurement(Orders);
        Restart(times, "orders-1", TimeSpan.FromMinutes(1));
        Restart(times, "orders-1", TimeSpan.FromMinutes(1));
        times.EndMeasurement(Orders);

        Assert.Equal(TimeSpan.FromMinutes(2), times.WithEstimates(Plan).Steps[0].Duration);
    }

    private static PlanForecast Plan { get; } =
        new(Orders, "orders.yaml:1", "c0ffee", [], [Step("orders-0"), Step("orders-1")], new(0, 0, 0, 2), [], PlanVerdict.Changes, null)
        {
            Noun = "member",
        };

    private static PlannedStep Step(string member) =>
        new('~', "Restart", member, $"restart {member}", [new("tolerates", 1, 0)], "", RiskClass.Availability, "restart it", false);

    private static string Comment(StepTimes times) =>
        ReviewMarkdown.Render(
            new()
            {
                Head = "c0ffee",
                TotalClusterCount = 1,
                Clusters = [new(Orders, ManifestChangeKind.Changed, [], times.WithEstimates(Plan))],
            },
            10_000
        );

    private void Restart(StepTimes times, string member, TimeSpan takes)
    {
        times.StartMeasurement(Orders, "Restart", member);
        _time.Advance(takes);
    }
}
