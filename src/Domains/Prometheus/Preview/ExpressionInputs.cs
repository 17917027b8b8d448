namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Collects the selectors, joins and ranges of an expression, and tracks which of them the result needs.</summary>
internal sealed class ExpressionInputs
{
    public List<Selector> Selectors { get; } = [];

    public List<VectorJoin> Joins { get; } = [];

    public List<RateRange> RateRanges { get; } = [];

    /// <summary>The position at which the inputs of the next operand start.</summary>
    public Position End => new(Selectors.Count, Joins.Count, RateRanges.Count);

    public void UpdateSelectors(Position start, Func<Selector, Selector> update)
    {
        for (var index = start.SelectorIndex; index < Selectors.Count; index++)
        {
            Selectors[index] = update(Selectors[index]);
        }
    }

    /// <summary>Adds an operation between the last two operands, which are vectors.</summary>
    /// <param name="areConditions">True if both operands are comparisons or calls of <c>absent()</c>.</param>
    public void AddOperation(VectorJoin join, Position leftStart, Position rightStart, bool areConditions)
    {
        var hasConstantSide = leftStart.SelectorIndex == rightStart.SelectorIndex || rightStart.SelectorIndex == Selectors.Count;
        switch (join.Operation)
        {
            case "unless":
                UpdateSelectors(rightStart, MakeOptional);
                RemoveJoinsAndRangesFrom(rightStart);
                break;
            case "or" when areConditions:
                // Each condition is meant to be able to fire.
                break;
            case "or" when hasConstantSide:
                UpdateSelectors(leftStart, MakeOptional);
                break;
            case "or":
                UpdateSelectors(leftStart, selector => selector with { FallbackGroup = leftStart.SelectorIndex });
                break;
            case "and":
                UpdateSelectors(rightStart, selector => selector.Role == SelectorRole.Watched ? MakeOptional(selector) : selector);
                Joins.Add(join);
                break;
            default:
                Joins.Add(join);
                break;
        }
    }

    private static Selector MakeOptional(Selector selector) => selector with { Role = SelectorRole.Optional };

    private void RemoveJoinsAndRangesFrom(Position start)
    {
        Joins.RemoveRange(start.JoinIndex, Joins.Count - start.JoinIndex);
        RateRanges.RemoveRange(start.RateRangeIndex, RateRanges.Count - start.RateRangeIndex);
    }

    internal readonly record struct Position(int SelectorIndex, int JoinIndex, int RateRangeIndex);
}
