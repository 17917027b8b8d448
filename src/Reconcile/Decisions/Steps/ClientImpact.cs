namespace GitOpsOperator.Reconcile.Decisions.Steps;

public enum ImpactLevel
{
    None,

    /// <summary>Clients are unaffected only if a condition holds that the operator cannot check.</summary>
    Conditional,
    Disruptive,
}

/// <summary>
/// A step's effect on clients. Plain text counts as disruptive, so summaries hide only impacts that are marked as harmless.
/// </summary>
public readonly record struct ClientImpact(ImpactLevel Level, string Text)
{
    public static readonly ClientImpact None = new(ImpactLevel.None, "none");

    public static ClientImpact NoneBecause(string reason) => new(ImpactLevel.None, $"none: {reason}");

    public static ClientImpact NoneIf(string condition) => new(ImpactLevel.Conditional, $"none if {condition}");

    public static ClientImpact FromString(string text) => new(text.Length == 0 ? ImpactLevel.None : ImpactLevel.Disruptive, text);

    public static implicit operator ClientImpact(string text) => FromString(text);
}
