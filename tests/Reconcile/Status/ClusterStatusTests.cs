using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Reconcile.Tests.Status;

/// <summary>Tests how the status resumes from a report that a previous operator process wrote.</summary>
public sealed class ClusterStatusTests
{
    private static readonly ClusterKey Cluster = new("test", "default", "orders");

    [Fact]
    public void Drift_is_unknown_unless_the_cluster_was_observed()
    {
        var observed = Report(ClusterPhase.Converged, isHealthy: true);

        Assert.Equal(0, observed.CountDrift());
        Assert.Null(ClusterReport.CreateUnobserved(Cluster, revision: null).CountDrift());
        Assert.Null(observed.WithFailure(new IOException("connection refused")).CountDrift());
    }

    /// <summary>If a change was in progress, the member may be down because the previous operator process restarted it.</summary>
    [Theory]
    [InlineData(ClusterPhase.Converged, true)]
    [InlineData(ClusterPhase.Progressing, false)]
    public void Member_down_after_an_operator_restart_is_lost_unless_a_change_was_running(ClusterPhase before, bool isLost)
    {
        var time = new FakeTimeProvider();
        List<ClusterEvent> events = [];
        var status = new ClusterStatus(Cluster, events.Add, () => { }, time);
        status.Restore(Report(before, isHealthy: true));

        status.Publish(Report(ClusterPhase.Progressing, isHealthy: false));
        time.Advance(TimeSpan.FromSeconds(11));
        status.Publish(Report(ClusterPhase.Progressing, isHealthy: false));

        Assert.Equal(isLost, events.Exists(change => change.Kind == ClusterEventKind.MemberLost));
    }

    [Fact]
    public void Health_failure_has_one_start_event_and_one_end_event_across_an_operator_restart()
    {
        List<ClusterEvent> events = [];
        var first = new ClusterStatus(Cluster, events.Add, () => { }, new FakeTimeProvider());
        var second = new ClusterStatus(Cluster, events.Add, () => { }, new FakeTimeProvider());

        Publish(first, null, true, false, false);
        second.Restore(first.Report!);
        Publish(second, null, false, null, true, true);

        Assert.Equal(
            [("NoAlertmanager", true), ("AlertDeliveryRecovered", false)],
            events.Select(change => (change.Reason, change.IsWarning))
        );

        static void Publish(ClusterStatus status, params bool?[] results)
        {
            foreach (var result in results)
            {
                Condition condition = new(HealthCheck.Alerts.Type, result, "NoAlertmanager", "message");
                status.Publish(Report(ClusterPhase.Converged, isHealthy: true) with { Conditions = [condition] });
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Failure_that_a_server_has_forgotten_is_unknown_until_a_success(bool restartsOperator)
    {
        List<ClusterEvent> events = [];
        var status = new ClusterStatus(Cluster, events.Add, () => { }, new FakeTimeProvider());
        var idle = new HealthResult(HealthCheck.Scrapes, []) { Unproven = ["job", "unrelated"], HasSuccess = false };
        status.Publish(Report(FailingJob("job")));

        status.Publish(Report(idle));
        Assert.Equal(ProblemState.Unresolved, Assert.Single(status.Report!.Health[0].Blocking).State);
        if (restartsOperator)
        {
            var stored = status.Report with { Health = [] };
            status = new(Cluster, events.Add, () => { }, new FakeTimeProvider());
            status.Restore(stored);
        }

        status.Publish(Report(idle));
        status.Publish(Report(idle with { Unproven = ["job"], HasSuccess = true }));
        Assert.Null(status.Report!.Conditions[0].Status);
        Assert.Single(events);

        status.Publish(Report(idle with { Unproven = ["unrelated"], HasSuccess = true }));
        Assert.True(status.Report.Conditions[0].Status);
        Assert.Equal(["ScrapesFailing", "ScrapesRecovered"], events.Select(change => change.Reason));
    }

    [Fact]
    public void Failure_that_awaits_a_success_hides_only_its_own_repetition()
    {
        List<ClusterEvent> events = [];
        var status = new ClusterStatus(Cluster, events.Add, () => { }, new FakeTimeProvider());
        var idle = new HealthResult(HealthCheck.Scrapes, []) { Unproven = ["job"] };

        foreach (var result in new[] { FailingJob("job"), idle, FailingJob("job"), idle, FailingJob("other") })
        {
            status.Publish(Report(result));
        }

        Assert.Equal(["job", "other"], events.Select(change => change.Text));
    }

    /// <summary>Otherwise, the comment on a merged pull request would report the postponed commit as done.</summary>
    [Fact]
    public void Drift_in_report_mode_does_not_hide_a_postponed_commit()
    {
        var wave = new Blocker(new("wave-not-begun"), "the canary is not done", "Wait");
        var drifted = Report(ClusterPhase.Blocked, isHealthy: true) with
        {
            Blocker = new(ReconcileBlockers.ReportOnly, "drift", "Undo it"),
        };

        Assert.True(drifted.IsAtRest);
        Assert.Equal((wave, false), (drifted.WithPendingCommit(wave).Blocker, drifted.WithPendingCommit(wave).IsAtRest));
    }

    [Fact]
    public void Progressing_cluster_reports_a_postponed_commit_as_a_condition()
    {
        var report = Report(ClusterPhase.Progressing, isHealthy: true).WithPendingCommit(new(new("wave-not-begun"), "not done", "Wait"));

        Assert.Contains(report.Conditions, condition => condition is { Type: "UpToDate", Status: false, Reason: "WaveNotBegun" });
    }

    private static HealthResult FailingJob(string job) =>
        new(HealthCheck.Scrapes, [new(job, "ScrapesFailing", job) { State = ProblemState.Confirmed }]);

    private static ClusterReport Report(HealthResult result)
    {
        var problem = result.Confirmed.FirstOrDefault();
        Condition condition = new(result.Check.Type, problem is null, problem?.Reason ?? "Healthy", problem?.Text ?? "");
        return Report(ClusterPhase.Converged, isHealthy: true) with { Conditions = [condition], Health = [result] };
    }

    private static ClusterReport Report(ClusterPhase phase, bool isHealthy) =>
        new()
        {
            Cluster = Cluster,
            Desired = "1 member",
            Phase = phase,
            Summary = "1 member",
            Members = [new("orders-0", "voter", "3.6.1", isHealthy, "") { IsResponsive = isHealthy }],
        };
}
