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
    public void AddOperation(VectorJoin join, Position left, Position right, bool areConditions)
    {
        var hasConstantSide = left.SelectorIndex == right.SelectorIndex || right.SelectorIndex == Selectors.Count;
        switch (join.Operation)
        {
            case "unless":
                UpdateSelectors(right, MakeOptional);
                RemoveJoinsAndRangesFrom(right);
                break;
            case "or" when areConditions:
                // Each condition is meant to be able to fire.
                break;
            case "or" when hasConstantSide:
                UpdateSelectors(left, MakeOptional);
                break;
            case "or":
                UpdateSelectors(left, selector => selector with { FallbackGroup = left.SelectorIndex });
                break;
            case "and":
                UpdateSelectors(right, selector => selector.Role == SelectorRole.Watched ? MakeOptional(selector) : selector);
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
