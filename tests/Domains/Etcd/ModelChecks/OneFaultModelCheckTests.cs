namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

[Tier(Tier.Test)]
public sealed class OneFaultModelCheckTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(false, 5, 1, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData(true, 3, 2, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData(false, 3, 2, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData(false, 3, 1)]
    [InlineData(false, 2, 3, Traits = [Tier.Trait, Tier.Storm])]
    public void Planner_is_safe_and_terminates_in_every_state_reachable_with_one_fault(bool ephemeral, int largest, int versions)
    {
        var scope = new Scope(largest, versions, Resizing: true);
        // With ephemeral storage, deleting the pod of a single member destroys the only copy of the data.
        string[] further = ephemeral ? ["Blocked ephemeral-data-gone"] : [];
        Exploration.AssertSafe(Exploration.Run(EtcdTestStates.Next, scope, ephemeral), scope, output, further);
    }
}
