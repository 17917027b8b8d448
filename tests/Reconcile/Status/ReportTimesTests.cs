namespace GitOpsOperator.Reconcile.Tests.Status;

/// <summary>
/// Tests the timestamps that record when each state began. Volatile details, such as counters in a message, must not reset these
/// timestamps.
/// </summary>
public sealed class ReportTimesTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Fact]
    public void Timestamps_are_unchanged_while_the_report_is_unchanged()
    {
        var first = At(0, Report());

        Assert.Equal(Start, first.Since);
        Assert.Equal(Start, At(100, Report(), first).Since);
        Assert.Equal(first.Members[0].Since, At(100, Report(), first).Members[0].Since);
        Assert.Equal(Start.AddSeconds(100), At(100, Report() with { Phase = ClusterPhase.Progressing }, first).Since);
    }

    [Theory]
    [InlineData(
        "it ends: level=error ts=2026-01-02T03:04:05.123Z lock held",
        "it ends: level=error ts=2026-01-02T03:09:17.456Z lock held",
        true
    )]
    [InlineData("back-off 10s restarting failed container", "back-off 5m0s restarting failed container", true)]
    [InlineData("ErrImagePull: no such tag", "ImagePullBackOff: no such tag", true)]
    [InlineData("it has ended 3 times", "it has ended 14 times", true)]
    [InlineData("dial tcp 10.0.0.1:43210->10.0.0.2:2380", "dial tcp 10.0.0.1:55555->10.0.0.2:2380", true)]
    [InlineData("the newest backup is of 2026-01-02 03:04 UTC", "the newest backup is of 2026-01-03 03:04 UTC", false)]
    [InlineData(
        "the next window opens at 2026-01-02 03:04 Europe/Berlin",
        "the next window opens at 2026-01-09 03:04 Europe/Berlin",
        false
    )]
    [InlineData("size 3 to 5", "size 3 to 7", false)]
    [InlineData("version 3.5.16", "version 3.5.17", false)]
    [InlineData("orders-1 does not answer", "orders-2 does not answer", false)]
    public void Blocker_reason_is_kept_when_only_volatile_values_change(string before, string now, bool same)
    {
        var first = At(0, Blocked(before));

        Assert.Equal(same ? before : now, At(60, Blocked(now), first).Blocker!.Reason);
        Assert.Equal(now, At(60, Blocked(now) with { Revision = "other" }, first).Blocker!.Reason);
    }

    [Fact]
    public void Incident_of_a_lost_and_replaced_member_stays_in_the_status()
    {
        var well = At(0, Report());
        var unresponsive = At(100, Report(Member("a-0", false)), well);
        Assert.Null(unresponsive.LastIncident);

        var lost = At(110, Report(Member("a-0", false)), unresponsive);
        Assert.Equal(
            ("a-0", Start.AddSeconds(100), "does not answer"),
            (lost.LastIncident!.Member, lost.LastIncident.Lost, lost.LastIncident.Because)
        );

        var joined = At(200, Report(Member("a-0", false), Member("a-3", true)), lost);
        var replaced = At(210, Report(Member("a-3", true)), joined);
        Assert.Equal((Start.AddSeconds(210), "replaced by a-3"), (replaced.LastIncident!.Ended!.Value, replaced.LastIncident.Outcome));
        Assert.Equal(replaced.LastIncident, At(900, Report(Member("a-3", true)), replaced).LastIncident);
    }

    [Fact]
    public void Incident_ends_as_replaced_by_a_healthy_successor_or_as_removed()
    {
        var well = At(0, Report(Member("a-0", true), Member("a-1", true)));
        var down = Report(Member("a-0", false), Member("a-1", true));
        var lost = At(110, down, At(100, down, well));
        var left = At(120, ReportWithSteps("add a-3") with { Members = [Member("a-1", true)] }, lost);
        Assert.Null(left.LastIncident!.Ended);

        var joining = At(130, ReportWithSteps("promote a-3") with { Members = [Member("a-1", true), Member("a-3", false)] }, left);
        Assert.Null(joining.LastIncident!.Ended);
        Assert.Equal("replaced by a-3", At(140, Report(Member("a-1", true), Member("a-3", true)), joining).LastIncident!.Outcome);
        Assert.Equal("removed", At(140, Report(Member("a-1", true)), left).LastIncident!.Outcome);
    }

    [Fact]
    public void Wiped_member_is_an_incident_even_if_its_removal_starts_at_once()
    {
        var report = Report(Member("a-0", false) with { HasLostData = true, Detail = "data lost" });
        var wiped = ReportTimes.CarryOver(report, At(0, Report()), new HashSet<string> { "a-0" }, Start.AddSeconds(100));

        var replaced = At(103, Report(Member("a-3", true)), At(101, report, wiped));

        Assert.Equal(new("a-0", Start.AddSeconds(100), "data lost", Start.AddSeconds(103), "replaced by a-3"), replaced.LastIncident);
    }

    [Fact]
    public void Quorum_loss_incident_names_the_unresponsive_member()
    {
        var well = At(0, Report(Member("a-0", true), Member("a-1", true)));
        var down = Report(Member("a-0", false) with { IsResponsive = true }, Member("a-1", false));
        Assert.Equal("a-1", At(110, down, At(100, down, well)).LastIncident!.Member);
    }

    /// <summary>For example, a member's disk can become slow before its process exits.</summary>
    [Fact]
    public void Incident_starts_when_an_unhealthy_member_becomes_unresponsive()
    {
        var unwell = At(100, Report(Member("a-0", false) with { IsResponsive = true }), At(0, Report()));
        Assert.Null(At(200, Report(Member("a-0", false) with { IsResponsive = true }), unwell).LastIncident);

        var unresponsive = At(300, Report(Member("a-0", false)), unwell);
        Assert.Equal(Start.AddSeconds(300), At(310, Report(Member("a-0", false)), unresponsive).LastIncident!.Lost);
    }

    [Fact]
    public void Restart_by_the_operator_is_not_an_incident()
    {
        var well = At(0, Report());
        var restarted = ReportTimes.CarryOver(Report(Member("a-0", false)), well, new HashSet<string> { "a-0" }, Start.AddSeconds(100));

        Assert.Null(At(200, Report(Member("a-0", false)), restarted).LastIncident);
    }

    [Fact]
    public void Progress_shows_the_current_step_and_the_total()
    {
        var started = At(0, ReportWithSteps("add", "promote", "settle"), Report());
        var next = At(10, ReportWithSteps("promote", "settle"), started);
        var more = At(20, ReportWithSteps("promote", "settle", "replace", "move"), next);

        Assert.Equal(["step 1 of 3", "step 2 of 3", "step 2 of 5"], [$"{started.Progress}", $"{next.Progress}", $"{more.Progress}"]);
        Assert.Null(At(30, Report(), more).Progress);
    }

    [Theory]
    [InlineData("blocked")]
    [InlineData("no plan")]
    [InlineData("extra step")]
    public void Step_total_survives_an_interruption(string interruption)
    {
        var started = At(0, ReportWithSteps("a", "b", "c", "d"), Report());
        var second = At(10, ReportWithSteps("b", "c", "d"), started);
        var interruptedReport = interruption switch
        {
            "blocked" => Blocked("a member is starting"),
            "no plan" => ReportWithSteps(),
            _ => ReportWithSteps("move", "b", "c", "d"),
        };
        var interrupted = At(30, interruptedReport, At(20, interruptedReport, second));
        var third = At(40, ReportWithSteps("c", "d"), interrupted);

        Assert.Equal("step 3 of 4", $"{third.Progress}");
        Assert.Equal("step 1 of 1", $"{At(60, ReportWithSteps("e"), At(50, Report(), third)).Progress}");
    }

    private static ClusterReport At(int seconds, ClusterReport report, ClusterReport? before = null) =>
        ReportTimes.CarryOver(report, before, ImmutableHashSet<string>.Empty, Start.AddSeconds(seconds));

    private static ClusterReport ReportWithSteps(params string[] remaining) =>
        Report() with
        {
            Phase = ClusterPhase.Progressing,
            Remaining = [.. remaining],
        };

    private static ClusterReport Blocked(string reason) =>
        Report() with
        {
            Phase = ClusterPhase.Blocked,
            Blocker = new(new BlockerRule("a-rule"), reason, "Do something"),
        };

    private static ClusterReport Report(params MemberReport[] members) =>
        new()
        {
            Cluster = new("etcd", "default", "a"),
            Revision = "one",
            Desired = "1 member",
            Phase = ClusterPhase.Converged,
            Summary = "1/1 healthy",
            Members = members is [] ? [Member("a-0", true)] : [.. members],
        };

    private static MemberReport Member(string name, bool healthy) =>
        new(name, "voter", "3.5.16", healthy, healthy ? "healthy" : "does not answer");
}
