namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Reads the current series of many selectors with few queries. Grouping by some labels keeps the responses small.</summary>
/// <param name="groupLabels">The labels that every series needs, or null if all labels matter.</param>
internal sealed class SeriesQuery(ServerEvidence server, HashSet<string>? groupLabels)
{
    private const int MaxLength = 16 << 10;
    private const string TermLabel = "gitops_operator_term";

    /// <param name="selectors">Each selector, with its text as the tenant may query it.</param>
    public async Task<List<AlertLabels>> ReadAsync(
        IEnumerable<(Selector Selector, string Query)> selectors,
        CancellationToken cancellationToken
    )
    {
        var termsByHasName = selectors
            .GroupBy(item => item.Selector.Metric ?? item.Query)
            .ToLookup(items => items.First().Selector.Metric is not null, items => FormatTerm([.. items]));
        var series = new List<AlertLabels>();
        foreach (var query in CombineTerms(termsByHasName[true]).Concat(termsByHasName[false]))
        {
            series.AddRange((await server.QueryAsync(query, cancellationToken)).Select(sample => sample.Labels.Without([TermLabel])));
        }

        return series;
    }

    private string FormatTerm(List<(Selector Selector, string Query)> selectors)
    {
        var union = Unite([.. selectors.Select(item => item.Query).Distinct()]);
        var labels = groupLabels?.Union(selectors.SelectMany(item => item.Selector.Matchers).Select(matcher => matcher.Label));
        var names = labels
            ?.Append(Selector.NameLabel)
            .Distinct()
            .Select(name => name.All(ScrapeImpact.IsNameCharacter) ? name : ServerEvidence.Quote(name));
        return names is null ? $"({union})" : $"group by({string.Join(',', names)})({union})";
    }

    /// <summary>Each <c>or</c> copies both operands, so a chain of them takes quadratic time, while a balanced tree does not.</summary>
    private static string Unite(string[] queries) =>
        queries.Length <= 2
            ? string.Join(" or ", queries)
            : $"({Unite(queries[..(queries.Length / 2)])}) or ({Unite(queries[(queries.Length / 2)..])})";

    /// <summary>
    /// <c>or</c> omits a series that differs from an earlier one only in its metric name, so each further term gets its own label.
    /// VictoriaMetrics does not support <c>or on(__name__)</c>.
    /// </summary>
    private static IEnumerable<string> CombineTerms(IEnumerable<string> terms)
    {
        var query = "";
        foreach (var (index, term) in terms.Index())
        {
            if (query.Length > 0 && query.Length + term.Length > MaxLength)
            {
                yield return query;
                query = "";
            }

            query = query.Length == 0 ? term : $"{query} or label_replace({term},\"{TermLabel}\",\"{index}\",\"\",\"\")";
        }

        if (query.Length > 0)
        {
            yield return query;
        }
    }
}
