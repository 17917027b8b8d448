using GitOpsOperator.Domains.Etcd.Tests.Planning;

namespace GitOpsOperator.Domains.Etcd.Tests.Proofs;

/// <summary>
/// Two things go wrong at once. A majority of three may be gone then, which is nobody's doing here; that no step of ours makes it worse,
/// and that what is waited for is said, holds as before.
/// </summary>
[Tier(Tier.Long)]
public sealed class TwoFaultsProofTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(2, 1, false)]
    [InlineData(3, 1, true, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData(2, 2, false, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData(5, 1, false, Traits = [Tier.Trait, Tier.Storm])]
    public void Every_step_is_safe_with_two_simultaneous_faults(int largest, int versions, bool resizing)
    {
        var scope = new Scope(largest, versions, resizing, Faults: 2);
        Exploration.AssertSafe(Exploration.Run(Scene.Next, scope), scope, output, "Blocked several-members-silent", "Blocked nothing-left");
    }
}
