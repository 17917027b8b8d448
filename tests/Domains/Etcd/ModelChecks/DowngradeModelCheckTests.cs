namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Model-checks version changes between etcd 3.5 and 3.6, which supports downgrades, with one fault at a time. The faults include a user
/// who enables or cancels a downgrade manually.
/// </summary>
[Tier(Tier.Long)]
public sealed class DowngradeModelCheckTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData(3, false, Traits = [Tier.Trait, Tier.Storm])]
    public void Downgrade_is_safe_and_terminates_in_every_reachable_state(int largest, bool resizing)
    {
        var scope = new Scope(largest, Versions: 2, resizing, First: 1);
        var explorer = Exploration.Run(EtcdTestStates.Next, scope);

        Exploration.AssertSafe(explorer, scope, output);
        Assert.DoesNotContain("Blocked version-downgrade", explorer.Ends.Keys);
    }

    /// <summary>Verifies that the downgrade properties can fail, by running planners that violate them.</summary>
    [Theory]
    [InlineData(nameof(Mutants.TakesDataForReady), "no-release-is-started-on-newer-data")]
    [InlineData(nameof(Mutants.NeverCancels), "none-joins-during-a-downgrade")]
    public void Faulty_downgrade_planner_is_detected(string mutant, string property)
    {
        var explorer = Exploration.Run(Mutants.ByName[mutant], new(2, 2, true, First: 1), until: property);

        Assert.Contains(property, explorer.Broken.Keys);
    }
}
