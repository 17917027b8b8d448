namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>A binary operation that has a result only for series with matching labels. Each part is a list of tokens.</summary>
/// <param name="Matching">The <c>on</c> or <c>ignoring</c> clause, if there is one.</param>
internal sealed record VectorJoin(ArraySegment<string> Left, string Operation, ArraySegment<string> Matching, ArraySegment<string> Right)
{
    /// <summary>True if the join may be meant to select some series, so that having no match can be normal.</summary>
    public bool MayBeFilter => Operation == "and" || Matching.Contains("on", StringComparer.OrdinalIgnoreCase);

    /// <summary>False if the series of a side depend on a condition that <see cref="RemoveThresholds"/> cannot remove.</summary>
    public bool IsCheckable => !ContainsFilteredJoin && !HasCondition(Left) && !HasCondition(Right);

    /// <summary>True if a side has a join whose input is filtered. Without the thresholds, that join can fail on duplicates.</summary>
    public bool ContainsFilteredJoin { get; init; }

    /// <summary>An expression that has a result whenever the labels match, regardless of the values.</summary>
    public string MatchQuery => $"({RemoveThresholds(Left)}) and {string.Join(' ', Matching.AsEnumerable())} ({RemoveThresholds(Right)})";

    /// <summary>Adds <c>bool</c> to each comparison, which then keeps all series.</summary>
    public static string RemoveThresholds(IEnumerable<string> side) =>
        string.Join(' ', MarkThresholds(side).Select(item => item.IsThreshold ? $"{item.Token} bool" : item.Token));

    public static IEnumerable<string> RemoveExceptions(IEnumerable<string> tokens) =>
        MarkExceptions(tokens).Where(item => !item.IsInException).Select(item => item.Token);

    public static string RemoveThresholdsOutsideExceptions(IEnumerable<string> tokens) =>
        string.Join(
            ' ',
            MarkThresholds(tokens)
                .Zip(MarkExceptions(tokens), (item, part) => item.IsThreshold && !part.IsInException ? $"{item.Token} bool" : item.Token)
        );

    /// <summary>An exception is an <c>unless</c> with its right side, which ends at a parenthesis, a comma or a set operator.</summary>
    private static IEnumerable<(string Token, bool IsInException)> MarkExceptions(IEnumerable<string> tokens)
    {
        int? depthInException = null;
        foreach (var token in tokens)
        {
            var keyword = token.ToLowerInvariant();
            if (depthInException is null or 0 && keyword is "unless" or "and" or "or" or ")" or ",")
            {
                depthInException = keyword == "unless" ? 0 : null;
            }
            else if (keyword is "(" or "{" or ")" or "}")
            {
                depthInException += keyword is "(" or "{" ? 1 : -1;
            }

            yield return (token, depthInException is not null);
        }
    }

    /// <summary>True if the expression can lack a result even without its thresholds, until a series appears or disappears.</summary>
    public static bool MayAwaitEvent(IEnumerable<string> tokens) =>
        PairWithNext(tokens.Select(token => token.ToLowerInvariant()))
            .Any(pair => pair is ("and", "on" or "ignoring") or ("absent" or "absent_over_time" or "alerts", _));

    public static bool HasThreshold(IEnumerable<string> tokens) => MarkThresholds(tokens).Any(item => item.IsThreshold);

    /// <summary>Between braces, <c>!=</c> is a label matcher and not a comparison.</summary>
    private static IEnumerable<(string Token, bool IsThreshold)> MarkThresholds(IEnumerable<string> tokens)
    {
        var isInBraces = false;
        foreach (var (token, nextToken) in PairWithNext(tokens))
        {
            isInBraces = token == "{" || (isInBraces && token != "}");
            yield return (token, !isInBraces && ExpressionTokens.IsComparison(token) && nextToken != "bool");
        }
    }

    /// <summary><c>topk by</c> is not a condition. It keeps a series of each group, and is the usual way to remove duplicates.</summary>
    private static bool HasCondition(IEnumerable<string> side)
    {
        foreach (var (token, nextToken) in PairWithNext(side))
        {
            var keyword = token.ToLowerInvariant();
            var isCondition = keyword is "unless" or "absent" or "absent_over_time" or "count_values" or "limit_ratio" or "alerts";
            var limitsSeries = keyword is "topk" or "bottomk" or "limitk";
            var isUngroupedLimit = limitsSeries && nextToken == "(";
            if (isCondition || isUngroupedLimit)
            {
                return true;
            }
        }

        return false;
    }

    private static IEnumerable<(string Token, string Next)> PairWithNext(IEnumerable<string> tokens) =>
        tokens.Zip(tokens.Skip(1).Select(token => token.ToLowerInvariant()).Append(""));
}
