using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>A consequence of a change that rules out the verdict <c>Safe</c>. Advice that concerns no promise is a warning.</summary>
/// <param name="Text">A sentence without a period.</param>
public sealed record PlanEffect(EffectKind Kind, string Text)
{
    /// <summary>The step that has the effect, or null if the change as a whole has it.</summary>
    [JsonIgnore]
    public PlannedStep? Step { get; init; }

    [JsonIgnore]
    public string Label =>
        Kind switch
        {
            EffectKind.Outage => "outage",
            EffectKind.AtRisk => "at risk",
            EffectKind.Irreversible => "cannot be undone",
            _ => "deletes data",
        };

    public static PlanEffect Outage(string text) => new(EffectKind.Outage, text);

    public static PlanEffect AtRisk(string text) => new(EffectKind.AtRisk, text);

    public override string ToString() => $"{Label}: {Text}";
}

/// <summary>The kind of a plan's effect.</summary>
public enum EffectKind
{
    /// <summary>Some or all clients lose a service, temporarily or permanently.</summary>
    Outage,

    /// <summary>The change probably cannot complete, a pod could not return after it, or it removes a protection.</summary>
    AtRisk,

    /// <summary>A step has no inverse, or the revert would be refused or need an approval.</summary>
    Irreversible,

    /// <summary>Keys, samples, silences or backups are deleted.</summary>
    DataLoss,
}
