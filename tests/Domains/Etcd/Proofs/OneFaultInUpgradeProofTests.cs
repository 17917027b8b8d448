using GitOpsOperator.Domains.Etcd.Tests.Planning;

namespace GitOpsOperator.Domains.Etcd.Tests.Proofs;

/// <summary>
/// One thing goes wrong at a time while four members change their version. In a class of its own, so that it runs beside the others.
/// </summary>
[Tier(Tier.Storm)]
public sealed class OneFaultInUpgradeProofTests(ITestOutputHelper output)
{
    [Fact]
    public void Upgrade_of_four_members_is_safe_and_terminates_with_one_fault()
    {
        var scope = new Scope(Largest: 4, Versions: 2, Resizing: false);
        Exploration.AssertSafe(Exploration.Run(Scene.Next, scope), scope, output);
    }
}
