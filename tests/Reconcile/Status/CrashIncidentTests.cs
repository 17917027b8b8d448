using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Reconcile.Tests.Status;

public sealed class CrashIncidentTests
{
    private const string Killed = "the process exited with code 137 (SIGKILL)";

    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
    private static readonly MemberReport First = new("a-0", "primary", "1", Healthy: true, "healthy") { FirstSeen = Start };
    private static readonly MemberReport Second = First with { Name = "a-1" };

    [Fact]
    public void Each_crash_opens_and_closes_one_incident_even_if_no_observation_saw_the_member_down()
    {
        MemberReport[] members = [Kill(First, 10), Kill(Second, 10)];

        var incidents = Observe(incident: null, members, members, members, members, [Kill(First, 20), members[1]]);

        Assert.Equal(["a-0 open", "a-1 open", "a-1 closed", "a-1 closed", "a-0 open"], incidents.Select(Summarize));
        Assert.Equal(new("a-0", Start.AddSeconds(20), Killed), incidents[^1]);
    }

    [Fact]
    public void Failover_that_precedes_the_report_of_the_crash_gets_its_cause_later()
    {
        var down = First with { Healthy = false, Detail = "the process has exited", Since = Start.AddSeconds(11) };
        var loading = Kill(down, 10) with { IsResponsive = true, Detail = "loading its data" };

        var incidents = Observe(incident: null, [down with { Successor = "a-1" }], [loading], [Kill(First, 10)], [Kill(First, 10)]);

        Assert.Equal($"{Killed}. Failover to a-1", incidents[1]?.Because);
        Assert.Equal(incidents[1]! with { Ended = Start.AddSeconds(100), Outcome = "healthy again" }, incidents[^1]);
    }

    [Fact]
    public void Restarted_operator_reports_only_later_crashes()
    {
        var stored = new Incident("a-0", Start.AddSeconds(10), Killed, Start.AddSeconds(15), "healthy again");

        Assert.Equal([stored, stored], Observe(stored, [Kill(First, 10)], [Kill(First, 10)]));
        Assert.Equal("a-0 open", Summarize(Observe(stored, [Kill(First, 30)])[0]));
        Assert.Null(Observe(incident: null, [Kill(First, -5)])[0]);
    }

    [Theory]
    [InlineData(137, "Error", 1, Killed, Killed)]
    [InlineData(137, "OOMKilled", 1, "the process exited with code 137 (OOMKilled)", "the process exited with code 137 (OOMKilled)")]
    [InlineData(1, "Error", 600, "the process exited with code 1", "the process exited with code 1: last line")]
    [InlineData(1, "Error", 1, null, "the process exited with code 1: last line")]
    public void Log_explains_only_an_exit_without_a_signal(int code, string reason, int seconds, string? crash, string unreadiness)
    {
        var exit = new V1ContainerStateTerminated
        {
            ExitCode = code,
            Reason = reason,
            Message = "last line",
            StartedAt = Start.UtcDateTime,
            FinishedAt = Start.UtcDateTime.AddSeconds(seconds),
        };
        var (pod, status) = (new V1Pod { Metadata = new() }, new V1ContainerStatus { LastState = new() { Terminated = exit } });

        Assert.Equal((crash, unreadiness), (Crash.FindLast(pod, status)?.Cause, PodMessages.FindNotReadyReason(pod, status)));
    }

    private static MemberReport Kill(MemberReport member, int seconds) =>
        member with
        {
            LastCrash = new(Start.AddSeconds(seconds), Killed, IsKilled: true),
        };

    private static string Summarize(Incident? incident) => $"{incident?.Member} {(incident?.Ended is null ? "open" : "closed")}";

    private static List<Incident?> Observe(Incident? incident, params MemberReport[][] observations) =>
        [
            .. observations.Select(members =>
                incident = Incident.OpenOrCloseIfNeeded(incident, [.. members], isConverged: true, Start.AddSeconds(100))
            ),
        ];
}
