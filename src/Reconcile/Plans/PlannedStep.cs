using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>One step of a plan, as text and figures.</summary>
/// <param name="Symbol"><c>+</c> adds something, <c>~</c> changes it, <c>-</c> removes it.</param>
/// <param name="Kind">The step's kind, such as <c>PromoteLearner</c>.</param>
/// <param name="Subject">The object of the step, such as <c>orders-3</c>, or the cluster's name.</param>
/// <param name="Sentence">The step as an imperative without a full stop.</param>
/// <param name="Figures">The domain's figures before and after the step, in reading order.</param>
/// <param name="ClientImpact">What clients notice.</param>
/// <param name="WayBack">How the step is undone. Null if it cannot be.</param>
/// <param name="Minor">Whether the step only serves another one. It is counted but not listed.</param>
public sealed record PlannedStep(
    char Symbol,
    string Kind,
    string Subject,
    string Sentence,
    ImmutableArray<PlanFigure> Figures,
    string ClientImpact,
    RiskClass Risk,
    string? WayBack,
    bool Minor
)
{
    /// <summary>How long such steps took lately, including the waiting after them. Null if none was executed.</summary>
    public TimeSpan? Takes { get; init; }

    public bool Reversible => WayBack is not null;

    /// <param name="figures">Figures before and after the step.</param>
    public static PlannedStep FromStep<TLive>(IStep<TLive> step, TLive before, ImmutableArray<PlanFigure> figures)
    {
        var description = step.Describe(before);
        return new(
            description.Symbol switch
            {
                StepSymbol.Add => '+',
                StepSymbol.Change => '~',
                StepSymbol.Remove => '-',
                _ => throw new ArgumentOutOfRangeException(nameof(step), description.Symbol, "A symbol that plans do not know"),
            },
            StepKind.GetName(step),
            description.Subject,
            description.Sentence,
            figures,
            description.ClientImpact,
            description.Risk,
            description.Undo,
            description.IsMinor
        );
    }
}

/// <summary>A figure before and after a step, such as quorum 2 and 3.</summary>
public readonly record struct PlanFigure(string Name, int Before, int After);
