namespace GitOpsOperator.TestKit.Tiers;

/// <summary>
/// Assigns a <see cref="Tier"/>. A method's tier overrides its class's tier, which overrides its assembly's tier. A row of a theory
/// overrides all of them with <c>Traits = [Tier.Trait, Tier.Long]</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
public sealed class TierAttribute(string name) : Attribute
{
    public string Name => name;
}
