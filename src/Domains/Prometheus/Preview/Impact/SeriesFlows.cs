namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Computes the series that an expression can return. It ignores the values, so every threshold counts as exceeded.</summary>
internal delegate List<Series> SeriesFlow(FlowInput input);

/// <param name="Select">Returns the series of the selector with an index in <see cref="ExpressionFacts.Selectors"/>.</param>
/// <param name="IgnoresJoinLabels">True if any two series match, for a rule whose joins match only during a failure.</param>
internal sealed record FlowInput(Func<int, List<Series>> Select, bool IgnoresJoinLabels);

/// <summary>A result of an expression, without its metric name.</summary>
/// <param name="inputs">The series from which it inherits its labels.</param>
internal sealed class Series(AlertLabels labels, IReadOnlyList<Series> inputs)
{
    public AlertLabels Labels => labels;

    /// <summary>The stored series, if this is the result of a selector.</summary>
    public StoredSeries? Stored { get; init; }

    /// <summary>The other side of a join.</summary>
    public Series? Partner { get; init; }

    /// <summary>The argument of <c>absent()</c>.</summary>
    public List<Series>? Watched { get; init; }

    /// <summary>True if a join has duplicates on one side, which fails the whole evaluation unless a threshold removes them.</summary>
    public bool IsAmbiguous { get; init; }

    /// <summary>True if a function such as <c>topk()</c> may omit the series, which is the usual way to remove duplicates.</summary>
    public bool IsRanked { get; init; }

    public IReadOnlyList<Series> Inputs => inputs;

    /// <summary>Returns the results, and all series that they are computed from.</summary>
    public static HashSet<Series> ListWithInputs(IEnumerable<Series> results, bool includesPartners = true)
    {
        var visited = new HashSet<Series>();
        var pending = new Stack<Series>(results);
        while (pending.TryPop(out var series))
        {
            if (visited.Add(series))
            {
                foreach (var input in includesPartners && series.Partner is { } partner ? [.. series.Inputs, partner] : series.Inputs)
                {
                    pending.Push(input);
                }
            }
        }

        return visited;
    }

    public static HashSet<StoredSeries> ListStored(IEnumerable<Series> results, bool includesPartners = true) =>
        [.. ListWithInputs(results, includesPartners).Select(series => series.Stored).OfType<StoredSeries>()];
}

/// <summary>Builds the flows of PromQL's operations (https://prometheus.io/docs/prometheus/latest/querying/operators/).</summary>
internal static class SeriesFlows
{
    public static readonly SeriesFlow Constant = _ => [new(AlertLabels.None, inputs: [])];

    private static readonly VectorMatching MatchAll = new(IsOn: true, [], "group_left", []);

    public static SeriesFlow Group(SeriesFlow flow, Func<AlertLabels, AlertLabels> getGroup) =>
        input =>
            [
                .. from series in flow(input)
                let labels = getGroup(series.Labels)
                group (series, labels) by labels.ToKey() into members
                select new Series(members.First().labels, [.. members.Select(member => member.series)]),
            ];

    public static SeriesFlow Rank(SeriesFlow flow) =>
        input => flow(input).ConvertAll(series => new Series(series.Labels, [series]) { IsRanked = true });

    public static SeriesFlow Relabel(SeriesFlow flow, RelabelRule rule) =>
        input => flow(input).ConvertAll(series => new Series(rule.Apply(series.Labels)!, [series]));

    public static SeriesFlow Absent(SeriesFlow flow, AlertLabels labels) => input => [new(labels, inputs: []) { Watched = flow(input) }];

    public static SeriesFlow JoinScalar(SeriesFlow vector, SeriesFlow scalar) =>
        scalar == Constant ? vector : Join("*", MatchAll, vector, scalar);

    /// <summary>The right side of <c>unless</c> removes nothing, because it may have a threshold.</summary>
    public static SeriesFlow Join(string operation, VectorMatching matching, SeriesFlow left, SeriesFlow right) =>
        operation == "or" ? input => [.. left(input), .. right(input)] : input => [.. Match(operation, matching, left, right, input)];

    private static bool HasDuplicates(IReadOnlyList<Series> group) =>
        group.Count > 1
        && group.DistinctBy(series => series.Labels.ToKey()).Skip(1).Any()
        && !Series.ListWithInputs(group, includesPartners: false).Any(series => series.IsRanked);

    private static IEnumerable<Series> Match(string operation, VectorMatching matching, SeriesFlow left, SeriesFlow right, FlowInput input)
    {
        string GetKey(Series series) => input.IgnoresJoinLabels ? "" : matching.SelectMatchLabels(series.Labels).ToKey();

        var isReversed = matching.GroupKeyword == "group_right";
        var (many, one) = isReversed ? (right, left) : (left, right);
        var partnersByKey = one(input)
            .GroupBy(GetKey)
            .ToDictionary(group => group.Key, group => new Series(group.First().Labels, [.. group]));
        var needsOnePartner = operation is not ("and" or "unless") && !input.IgnoresJoinLabels;
        var manySide = many(input);
        var uniqueSides = partnersByKey
            .Values.Select(partner => partner.Inputs)
            .Concat(matching.GroupKeyword is "group_left" or "group_right" ? [] : manySide.GroupBy(GetKey).Select(group => group.ToList()));
        var ambiguousKeys = (needsOnePartner ? uniqueSides.Where(HasDuplicates) : []).Select(group => GetKey(group[0])).ToHashSet();
        foreach (var series in manySide)
        {
            if (partnersByKey.GetValueOrDefault(GetKey(series)) is { } partner)
            {
                var (leftSide, rightSide) = isReversed ? (partner, series) : (series, partner);
                yield return new(matching.PredictLabels(operation, leftSide.Labels, rightSide.Labels), [series])
                {
                    Partner = partner,
                    IsAmbiguous = ambiguousKeys.Count > 0 && ambiguousKeys.Contains(GetKey(series)),
                };
            }
            else if (operation == "unless")
            {
                yield return series;
            }
        }
    }
}
