namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Runs the scenarios in the <c>days</c> folder, which combine commits, invalid manifests, reverts and faults. Each cluster must converge
/// to the state in Git, and the operator's report must be accurate.
/// </summary>
[Tier(Tier.Test)]
public sealed class ScriptedScenarioTests(ITestOutputHelper output)
{
    private static readonly string Folder = Checkout.File("tests", "Domains", "Etcd", "Simulation", "days");

    /// <summary>The scenarios that are known to fail, each with the reason. Remove an entry when its scenario passes.</summary>
    private static readonly Dictionary<string, string> Unmended = new(StringComparer.Ordinal) { };

    /// <summary>Short scenarios that cover losses and an upgrade. The other scenarios belong to the long tier.</summary>
    private static readonly string[] TestTierDays = ["majority-gone-for-good", "member-without-its-data", "version-and-back"];

    /// <summary>Returns all scenarios, or only the scenarios that match a pattern in <c>TEST_DAY</c>, such as <c>majority-*</c>.</summary>
    public static IEnumerable<TheoryDataRow<string>> Names() =>
        Directory
            .EnumerateFiles(Folder, $"{Environment.GetEnvironmentVariable("TEST_DAY") ?? "*"}.txt")
            .Select(file => Path.GetFileNameWithoutExtension(file))
            .Order()
            .Select(name => new TheoryDataRow<string>(name))
            .LongUnless(row => TestTierDays.Contains(row.Data));

    [Theory]
    [MemberData(nameof(Names))]
    public void Scripted_scenario_converges_to_the_state_in_Git(string name)
    {
        var startedAt = TimeProvider.System.GetTimestamp();
        var broken = ScenarioScript.Parse(File.ReadAllText(Path.Combine(Folder, $"{name}.txt"))).Live();
        output.WriteLine($"{TimeProvider.System.GetElapsedTime(startedAt).TotalMilliseconds:0} ms");
        if (Unmended.TryGetValue(name, out var reason))
        {
            Assert.True(broken is not null, $"'{name}' ends well now: take it from the list of {nameof(Unmended)}, which says: {reason}");
            output.WriteLine($"known: {reason}\n{broken}");
            return;
        }

        Assert.True(broken is null, broken);
    }
}
