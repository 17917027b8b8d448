using GitOpsOperator.Sandbox.Alerts;

namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>Tests the pass and fail criteria of <see cref="MonitoringStormTests"/>.</summary>
[Tier(Tier.Check)]
public sealed class StormPassCriteriaTests
{
    /// <summary>
    /// A single alert is due at second 1000. An Alertmanager replica is unresponsive for one minute, starting at second
    /// <paramref name="unresponsive"/>.
    /// </summary>
    [Theory]
    [InlineData(0, "", 1002)]
    [InlineData(0, "lost")]
    [InlineData(990, "lost")]
    [InlineData(990, "lost", 1181)]
    [InlineData(0, "repeated", 1002, 1017)]
    [InlineData(990, "gossip", 1002, 1051)]
    [InlineData(990, "repeated", 1002, 1051, 1171)]
    [InlineData(1020, "repeated", 1002, 1081)]
    [InlineData(900, "repeated", 1002, 1017)]
    public void Duplicate_is_allowed_only_if_an_unresponsive_replica_missed_the_notification(
        int unresponsive,
        string verdict,
        params int[] sent
    )
    {
        var received = new AlertCount(StormManifests.Pager, "firing", "", new Dictionary<string, string> { ["tick"] = "100" }, sent.Length)
        {
            Arrivals = [.. sent.Select(second => new AlertArrival(At(second), ""))],
        };

        var alerts = new StormAlerts(At(995), At(1005), [received], [(At(unresponsive), At(unresponsive + 60))]);

        string[] found =
        [
            .. alerts.Lost.Select(_ => "lost"),
            .. alerts.Repeated.Select(_ => "repeated"),
            .. alerts.RepeatedByGossip.Select(_ => "gossip"),
        ];
        Assert.Equal(verdict, string.Concat(found));

        static DateTimeOffset At(int second) => DateTimeOffset.FromUnixTimeSeconds(second);
    }

    /// <summary>Versions 1 to 3 were committed, and version 2 was active at the last checkpoint.</summary>
    [Theory]
    [InlineData(false, 3, 3, true)]
    [InlineData(false, 2, 2, false)]
    [InlineData(true, 2, 2, true)]
    [InlineData(true, 2, 3, false)]
    [InlineData(true, 1, 1, false)]
    [InlineData(true, StormFile.Absent, StormFile.Absent, false)]
    public void Replicas_must_run_the_last_good_version_unless_a_typo_froze_the_file(bool hasTypo, int first, int second, bool passes)
    {
        var file = new StormFile("sums", StormManifests.Prometheus, _ => "");
        file.AddGood(1);
        file.AddGood(2);
        file.NoteRunning(2);
        file.AddGood(3);
        file.Flaw = hasTypo ? StormFileError.Typo : StormFileError.None;

        var differences = StormReplica.Differences([Running(first), Running(second)], [file]);

        Assert.Equal(passes, !differences.Any());

        static StormReplica Running(int version) =>
            new("pod", StormManifests.Prometheus, version == StormFile.Absent ? "" : $"\"test:sums\",\"query\":\"vector({version})\"");
    }
}
