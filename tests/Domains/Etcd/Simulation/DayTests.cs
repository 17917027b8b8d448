using GitOpsOperator.TestKit;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Whatever is committed, slips, is taken back or happens to a cluster, it ends as git says, and what is said of it is true.
/// </summary>
[Tier(Tier.Test)]
public sealed class DayTests(ITestOutputHelper output)
{
    private static readonly string Folder = Checkout.File("tests", "Domains", "Etcd", "Simulation", "days");

    /// <summary>Days that still end otherwise, each with the reason. One that has come to end well is to be taken from here.</summary>
    private static readonly Dictionary<string, string> Unmended = new(StringComparer.Ordinal) { };

    /// <summary>Short days that cover losses, a restore and an upgrade. The other days belong to the long tier.</summary>
    private static readonly string[] TestTierDays =
    [
        "majority-gone-for-good",
        "member-without-its-data",
        "node-gone-for-good",
        "record-lost",
        "snapshot-restored",
        "version-and-back",
    ];

    /// <summary>All days, or those that TEST_DAY names by a pattern such as <c>majority-*</c>.</summary>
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
        var begun = TimeProvider.System.GetTimestamp();
        var broken = DayScript.Parse(File.ReadAllText(Path.Combine(Folder, $"{name}.txt"))).Live();
        output.WriteLine($"{TimeProvider.System.GetElapsedTime(begun).TotalMilliseconds:0} ms");
        if (Unmended.TryGetValue(name, out var why))
        {
            Assert.True(broken is not null, $"'{name}' ends well now: take it from the list of {nameof(Unmended)}, which says: {why}");
            output.WriteLine($"known: {why}\n{broken}");
            return;
        }

        Assert.True(broken is null, broken);
    }
}
