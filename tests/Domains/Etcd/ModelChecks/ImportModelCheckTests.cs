namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Model-checks the import of an external cluster with one fault at a time. A fault can affect an external member or a managed member.
/// </summary>
[Tier(Tier.Test)]
public sealed class ImportModelCheckTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(1, 3, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(3, 3, Traits = [Tier.Trait, Tier.Storm])]
    public void Import_is_safe_and_terminates_in_every_reachable_state(int foreign, int size)
    {
        var scope = new Scope(size, Versions: 1, Resizing: false, Foreign: foreign);
        Exploration.AssertSafe(
            Exploration.Run(EtcdTestStates.Next, scope),
            scope,
            output,
            "Blocked import-unreachable",
            "Blocked voters-answer"
        );
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(nameof(ImportMutants.CountsOwnVotersAlone), "quorum-is-kept")]
    [InlineData(nameof(ImportMutants.RemovesTheLeader), "leadership-leaves-before-the-member")]
    [InlineData(nameof(ImportMutants.SendsOthersAwayFirst), "others-leave-last-and-the-dead-first")]
    [InlineData(nameof(ImportMutants.BelievesAnyList), "no-listed-member-is-taken-for-gone")]
    public void Faulty_import_planner_is_detected(string mutant, string property)
    {
        var explorer = Exploration.Run(
            ImportMutants.ByName[mutant],
            new(Largest: 1, Versions: 1, Resizing: false, Foreign: 3),
            until: property
        );

        Assert.True(
            explorer.Broken.ContainsKey(property),
            $"{mutant} broke {string.Join(", ", explorer.Broken.Keys.DefaultIfEmpty("nothing"))}"
        );
    }
}
