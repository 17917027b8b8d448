using System.Globalization;

namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>
/// Injects random faults into an etcd cluster, and prints the seed. The faults include stale volumes, members forced into a new cluster,
/// long node outages, partitions of new members and a slow API server. No acknowledged write may be lost, and every response must be
/// consistent with the write history. The operator must never delete the volume of a member that a quorum of the other members still lists.
/// Commits must wait for a canary and for maintenance windows, and both clusters must converge at the end.
/// </summary>
[Tier(Tier.Storm)]
public sealed class StormTests
{
    private const string DefaultMinutes = "10";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Random_faults_lose_no_acknowledged_write(bool tls)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var seed = TestSeed.Choose();
        var minutes = Environment.GetEnvironmentVariable("TEST_STORM_MINUTES") is { Length: > 0 } set ? set : DefaultMinutes;
        TestContext.Current.TestOutputHelper?.WriteLine($"TEST_STORM_MINUTES={minutes}");
        var folder = Directory.CreateTempSubdirectory("storm-").FullName;

        var run = await ProgramRun.RunAsync(
            [
                DemoPrograms.Beside.Sandbox,
                "storm",
                "--seed",
                seed.ToString(CultureInfo.InvariantCulture),
                "--minutes",
                minutes,
                "--operator",
                DemoPrograms.Beside.Operator,
                "--directory",
                Path.Combine(folder, "storm"),
                "--binaries",
                Binaries.Folder,
                .. tls ? ["--tls"] : Array.Empty<string>(),
            ],
            null,
            Token
        );

        TestContext.Current.TestOutputHelper?.WriteLine(run.Output);
        Assert.True(run.ExitCode == 0, $"TEST_SEED={seed}, the logs are in {folder}\n{run.Error}\n{run.Output}");
        Directory.Delete(folder, recursive: true);
    }
}
