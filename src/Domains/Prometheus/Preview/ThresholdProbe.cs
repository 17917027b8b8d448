namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Evaluates expressions as if all their comparisons held. An expression without a result then cannot fire at all.</summary>
internal sealed class ThresholdProbe(HistoryQueries queries, QueryBudget budget)
{
    /// <summary>For a week, the probes are five minutes apart, which is how long a query finds a sample.</summary>
    private const int MaxProbes = 2016;

    private readonly Dictionary<string, ResultProbe> _resultsByQuery = [];

    public TimeSpan Step { get; } = TimeSpan.FromMinutes(Math.Ceiling((budget.End - budget.Start).TotalMinutes / MaxProbes));

    /// <exception cref="QueryException">The result is unknown.</exception>
    public async Task<ResultProbe> RunAsync(string expression, Func<string, string> restrictToTenant, CancellationToken cancellationToken)
    {
        var tokens = ExpressionTokens.Split(expression).ToList();
        var withoutExceptions = restrictToTenant(RemoveThresholdsOutsideExceptions(RemoveExceptions(tokens)));
        var withExceptions = restrictToTenant(RemoveThresholdsOutsideExceptions(tokens));
        var result = await QueryOrReuseAsync(withoutExceptions, cancellationToken);
        return result with
        {
            IsAlwaysExcepted =
                result.HasResults == true && await QueryOrReuseAsync(withExceptions, cancellationToken) is { HasResults: false },
        };
    }

    /// <summary>True if the expression can lack a result even without its thresholds, until a series appears or disappears.</summary>
    public static bool MayAwaitEvent(string expression) =>
        PairWithNext(RemoveExceptions(ExpressionTokens.Split(expression)).Select(token => token.ToLowerInvariant()))
            .Any(pair => pair is ("and", "on" or "ignoring") or ("absent" or "absent_over_time" or "alerts", _));

    private async Task<ResultProbe> QueryOrReuseAsync(string expression, CancellationToken cancellationToken)
    {
        if (!_resultsByQuery.TryGetValue(expression, out var result))
        {
            var stepCount = (int)((budget.End - budget.Start) / Step) + 1;
            var grid = new StepGrid(budget.End - (Step * (stepCount - 1)), Step, stepCount);
            var matrix = await queries.EvaluateRuleAsync($"count({expression})", grid, new(0, stepCount), cancellationToken);
            var isCurrent = matrix.SelectMany(series => series.Ranges).Any(range => range.End == stepCount);
            _resultsByQuery[expression] = result = new(matrix is not []) { IsCurrent = isCurrent };
        }

        return result;
    }

    private static IEnumerable<string> RemoveExceptions(IEnumerable<string> tokens) =>
        MarkExceptions(tokens).Where(item => !item.IsInException).Select(item => item.Token);

    /// <summary>Adds <c>bool</c> to each comparison, which then keeps all series.</summary>
    private static string RemoveThresholdsOutsideExceptions(IEnumerable<string> tokens) =>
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

    private static IEnumerable<(string Token, string Next)> PairWithNext(IEnumerable<string> tokens) =>
        tokens.Zip(tokens.Skip(1).Select(token => token.ToLowerInvariant()).Append(""));
}
