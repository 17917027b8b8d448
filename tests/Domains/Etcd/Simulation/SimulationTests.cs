using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Runs the real operator code against simulated members, clients and Kubernetes. The operator's observations can be delayed, incomplete or
/// contradictory. Every acknowledged write must survive all injected faults.
/// </summary>
[Tier(Tier.Long)]
public sealed class SimulationTests(ITestOutputHelper output)
{
    private const int Disturbed = 200;
    private const int Settling = 900;

    [Theory]
    [InlineData(2)]
    [InlineData(2000, Traits = [Tier.Trait, Tier.Storm])]
    public void No_acknowledged_write_is_lost_under_random_commits_and_faults(int runs)
    {
        var seed = TestSeed.Choose();
        output.WriteLine($"runs: {runs}");
        var writes = 0L;
        var steps = 0L;
        var broken = new List<string>();
        for (var run = 0; run < runs && broken.Count < 3; run++)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            var end = SimulationRun.Of(seed + run, Disturbed, Settling);
            if (end.Broken is { } how)
            {
                broken.Add($"TEST_SEED={seed + run}\n{how}");
                output.WriteLine(broken[^1]);
            }

            writes = writes + end.Writes;
            steps = steps + end.Steps;
        }

        Assert.True(broken.Count == 0, string.Join("\n\n", broken));
        output.WriteLine($"acknowledged {writes} writes, none lost; the operator took {steps} steps");
    }

    /// <summary>
    /// Commits frequently switch between etcd 3.5, 3.6 and 3.7. Meanwhile, users enable and cancel downgrades manually, and members are
    /// lost. No member may start with a version that is too old for its data.
    /// </summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData(1)]
    [InlineData(500, Traits = [Tier.Trait, Tier.Storm])]
    public void Downgrades_and_upgrades_are_safe_under_random_faults(int runs)
    {
        var seed = TestSeed.Choose();
        var run = 0;
        var downgrades = 0;

        // A random run may not complete any downgrade. Add runs until a downgrade has been tested.
        for (; run < runs || (downgrades == 0 && run < runs + 30); run++)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            var end = SimulationRun.Of(seed + run, Disturbed, Settling, from: new(3, 6, 11));
            Assert.True(end.Broken is null, $"TEST_SEED={seed + run}\n{end.Broken}");
            downgrades += end.Downgrades;
        }

        output.WriteLine($"runs: {run}, went back {downgrades} times");
        Assert.True(downgrades > 0, "no cluster went back");
    }

    /// <summary>A failure can be reproduced from its seed only if runs are deterministic, regardless of system load.</summary>
    [Fact]
    public void Same_seed_produces_the_same_run()
    {
        const int Short = Disturbed / 4;
        Assert.Equal(SimulationRun.Of(seed: 5, Short, Settling), SimulationRun.Of(seed: 5, Short, Settling));
    }

    /// <summary>Verifies that the simulation's assertions can fail, by running operators with deliberate bugs.</summary>
    [Theory]
    [Tier(Tier.Storm)]
    [MemberData(nameof(Names))]
    public void Faulty_operator_is_detected(string flaw)
    {
        const int Runs = 150;
        for (var run = 1; run <= Runs; run++)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            if (SimulationRun.Of(run, Disturbed, Settling, InjectedBugs.ByName[flaw], InjectedBugs.ByName[flaw].From).Broken is { } broken)
            {
                output.WriteLine(
                    $"caught: an operator that {flaw}, by {broken[..broken.IndexOf(':', StringComparison.Ordinal)]} in run {run}"
                );
                output.WriteLine(broken);
                return;
            }
        }

        Assert.Fail($"An operator that {flaw} does no harm in {Runs} runs");
    }

    public static TheoryData<string> Names() => [.. InjectedBugs.ByName.Keys];
}
