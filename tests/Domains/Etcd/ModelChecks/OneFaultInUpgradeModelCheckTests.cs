namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Model-checks an upgrade of four members with one fault at a time. The test has its own class so that it runs in parallel with the other
/// model checks.
/// </summary>
[Tier(Tier.Storm)]
public sealed class OneFaultInUpgradeModelCheckTests(ITestOutputHelper output)
{
    [Fact]
    public void Upgrade_of_four_members_is_safe_and_terminates_with_one_fault()
    {
        var scope = new Scope(Largest: 4, Versions: 2, Resizing: false);
        Exploration.AssertSafe(Exploration.Run(EtcdTestStates.Next, scope), scope, output);
    }
}
