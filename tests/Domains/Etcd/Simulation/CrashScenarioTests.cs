namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Crashes the operator at every write of each change. The change must complete with the expected members, and must not violate any
/// property of the simulation. <c>CrashAtEveryWrite</c> does the same with real processes.
/// </summary>
public sealed class CrashScenarioTests(ITestOutputHelper output)
{
    private const string Tls = "tls: {client: {mode: Allowed}}";

    /// <summary>A downtime that exceeds the grace period, so that every pod finishes starting or stopping without the operator.</summary>
    private const int LongDowntime = 25;

    /// <summary>The commands of a <see cref="ScenarioScript"/> before and after the crashes begin, separated by semicolons.</summary>
    private static readonly Dictionary<string, (string Setup, string Change)> Scenarios = new()
    {
        ["create one member"] = ("", "commit {size: 1}; rest; members 0"),
        ["create with TLS"] = ("", "commit {size: 3, tls: {}}; rest; members 0 1 2"),
        ["grow"] = ("commit {size: 3}; rest", "commit {size: 5}; rest; members 0 1 2 3 4"),
        ["shrink"] = ("commit {size: 3}; rest", "commit {size: 1}; rest; members 0"),
        ["replace"] = ("commit {size: 3}; rest", "wipe 1; rest; members 0 2 3"),
        ["upgrade"] = ("commit {size: 3}; rest", "commit {size: 3, version: 3.6.11}; rest; members 0 1 2; voters 3 3.6.11"),
        ["encrypt"] = ("commit {size: 3}; rest", $"commit {{size: 3, {Tls}}}; rest; members 0 1 2"),
        ["encrypt two members"] = ("commit {size: 2}; rest", $"commit {{size: 2, {Tls}}}; rest; members 0 1"),
        ["back up"] = ("commit {size: 1}; rest", "commit {backup: {schedule: '0 3 * * *'}}; rest; condition BackedUp True Verified"),
        ["restore"] = (
            "commit {backup: {schedule: '0 3 * * *'}}; rest; commit {restore: {file: snapshot-1.db}}; rest",
            "follow; rest; members 1"
        ),
        ["recover quorum"] = ("commit {size: 3}; rest; wipe 1; wipe 2; rest; commit {size: 1}; rest", "follow; rest; members 3"),
        ["import"] = ("import-source 3.5.33; pass 10", $"commit {{importFrom: {{endpoint: '{ImportSource.ClientUrl}'}}}}; rest; members 0"),
    };

    public static IEnumerable<TheoryDataRow<string, int>> Rows() =>
        Scenarios
            .Keys.SelectMany(name => new TheoryDataRow<string, int>[] { new(name, 0), new(name, LongDowntime) })
            .LongUnless(row => row.Data is ("restore", 0));

    [Theory]
    [MemberData(nameof(Rows))]
    public void Change_completes_after_a_crash_at_every_write(string name, int downtimeSeconds)
    {
        var (setup, change) = Scenarios[name];
        using var day = new SimulatedScenario(seed: 1);

        var broken = ScenarioScript.Parse($"{setup}; crashes {downtimeSeconds}; {change}".Replace(';', '\n')).Live(day);

        output.WriteLine($"crashed at {day.CrashCount} writes");
        Assert.True(broken is null, broken);
        Assert.NotEqual(0, day.CrashCount);
    }
}
