namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Model-checks two simultaneous faults. These faults can cost a three-member cluster its quorum, which is not a violation. The operator
/// must still avoid any step that makes the outage worse, and must report why it is waiting.
/// </summary>
[Tier(Tier.Long)]
public sealed class TwoFaultsModelCheckTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(2, 1, false)]
    [InlineData(3, 1, true, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData(2, 2, false, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData(5, 1, false, Traits = [Tier.Trait, Tier.Storm])]
    public void Every_step_is_safe_with_two_simultaneous_faults(int largest, int versions, bool resizing)
    {
        var scope = new Scope(largest, versions, resizing, Faults: 2);
        Exploration.AssertSafe(
            Exploration.Run(EtcdTestStates.Next, scope),
            scope,
            output,
            "Blocked several-members-silent",
            "Blocked nothing-left"
        );
    }
}
