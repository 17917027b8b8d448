using System.Globalization;
using GitOpsOperator.Sandbox.Node;
using GitOpsOperator.Sandbox.Storm;
using GitOpsOperator.Sandbox.Tests.Node;

namespace GitOpsOperator.Sandbox.Tests.Storm;

[Tier(Tier.Test)]
public sealed class OperatorClockTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(90)]
    [InlineData(-150)]
    public async Task Clock_jump_shifts_wall_time_without_shortening_sleeps(int minutes)
    {
        Assert.SkipUnless(File.Exists(OperatorClock.LibraryIn(SandboxFixture.Binaries)), "no libfaketime: run scripts/binaries.sh");
        var folder = Directory.CreateTempSubdirectory("clock-test-").FullName;
        var clock = new OperatorClock(SandboxFixture.Binaries, Path.Combine(folder, "clock"));
        clock.Jump(TimeSpan.FromMinutes(minutes));

        var startedAt = Stopwatch.GetTimestamp();
        var before = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        var seen = await HostProgram.RunAsync("env", [.. clock.Variables, "sh", "-c", "sleep 1; date +%s"], Cancelled);
        var took = Stopwatch.GetElapsedTime(startedAt);
        var after = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

        Assert.InRange(long.Parse(seen, CultureInfo.InvariantCulture) - (minutes * 60), before, after + 1);
        Assert.True(took.TotalSeconds >= 0.9, $"{took}");
        Directory.Delete(folder, recursive: true);
    }
}
