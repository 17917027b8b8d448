namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Collects the selectors, conditions and ranges of an expression, and tracks which of them the result needs.</summary>
internal sealed class ExpressionInputs
{
    public List<Selector> Selectors { get; } = [];

    public List<string> Conditions { get; } = [];

    public List<RateRange> RateRanges { get; } = [];

    /// <summary>The position at which the inputs of the next operand start.</summary>
    public Position End => new(Selectors.Count, Conditions.Count, RateRanges.Count);

    public void UpdateSelectors(Position start, Func<Selector, Selector> update)
    {
        for (var index = start.SelectorIndex; index < Selectors.Count; index++)
        {
            Selectors[index] = update(Selectors[index]);
        }
    }

    /// <summary>Adds an operation between the last two operands, which are vectors.</summary>
    /// <param name="conditions">The tokens of both operands if they are comparisons or calls of <c>absent()</c>, or else none.</param>
    public void AddOperation(string operation, Position leftStart, Position rightStart, IEnumerable<string>[] conditions)
    {
        var hasConstantSide = leftStart.SelectorIndex == rightStart.SelectorIndex || rightStart.SelectorIndex == Selectors.Count;
        switch (operation)
        {
            case "unless":
                UpdateSelectors(rightStart, MakeOptional);
                RemoveConditionsAndRangesFrom(rightStart);
                break;
            case "or" when conditions is not []:
                Conditions.AddRange(conditions.Select(tokens => string.Join(' ', tokens)));
                break;
            case "or" when hasConstantSide:
                UpdateSelectors(leftStart, MakeOptional);
                break;
            case "or":
                UpdateSelectors(leftStart, selector => selector with { FallbackGroup = leftStart.SelectorIndex });
                break;
            case "and":
                UpdateSelectors(rightStart, selector => selector.Role == SelectorRole.Watched ? MakeOptional(selector) : selector);
                break;
        }
    }

    private static Selector MakeOptional(Selector selector) => selector with { Role = SelectorRole.Optional };

    private void RemoveConditionsAndRangesFrom(Position start)
    {
        Conditions.RemoveRange(start.ConditionIndex, Conditions.Count - start.ConditionIndex);
        RateRanges.RemoveRange(start.RateRangeIndex, RateRanges.Count - start.RateRangeIndex);
    }

    internal readonly record struct Position(int SelectorIndex, int ConditionIndex, int RateRangeIndex);
}
