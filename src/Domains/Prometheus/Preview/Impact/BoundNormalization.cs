using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>
/// Predicts the labels <c>le</c> and <c>quantile</c> in Prometheus 3. It formats them as floats when it parses a scraped histogram or
/// summary, which is before metric relabeling.
/// </summary>
/// <param name="typesByFamily">The types that the targets declare.</param>
/// <param name="poolsByJob">The scrape jobs of the active targets, by the label <c>job</c>.</param>
internal sealed class BoundNormalization(
    AlertRuleSet ruleSet,
    ScrapeChange? change,
    ILookup<string, string> typesByFamily,
    ILookup<string?, string> poolsByJob
)
{
    private const string Format = "Prometheus 3 stores le and quantile as floats";
    private const string MatcherCause = $"{Format}, so a matcher must accept both forms, as in le=~\"1|1.0\"";
    private const string FilterCause = $"{Format}, so metric relabeling must keep both forms, as in 1|1.0";

    public static async Task<BoundNormalization> ReadAsync(
        AlertRuleSet ruleSet,
        ScrapeChange? change,
        ServerEvidence server,
        CancellationToken cancellationToken
    )
    {
        var targets = (await server.ListTargetsAsync("active", pools: null, cancellationToken)).SelectMany(pool => pool);
        var pools = targets.Select(target => (Job: target.Labels.Find("job"), target.Pool)).Distinct();
        return new(ruleSet, change, await server.ListTypesAsync(cancellationToken), pools.ToLookup(item => item.Job, item => item.Pool));
    }

    public static bool IsBound(string label) => label is "le" or "quantile";

    public static bool IsCauseOf(AlertLoss loss) => loss.Cause is MatcherCause or FilterCause;

    public static IEnumerable<RelabelRule> ListBoundRules(ScrapeJob? job) =>
        job?.MetricRules.Where(rule => rule.SourceLabels.Any(IsBound)) ?? [];

    public void Apply(StoredSeries series)
    {
        var metric = series.Labels.Find(Selector.NameLabel)!;
        var label = metric.EndsWith("_bucket", StringComparison.Ordinal) ? "le" : "quantile";
        var pools = poolsByJob[series.Labels.Find("job")];
        if (series.NewLabels is not { } labels || labels.Find(label) is not { } bound || FormatBound(bound) == bound)
        {
            return;
        }

        // A rule that rejects the stored form depends on labels that the query has omitted.
        var outcomes = pools
            .Select(pool => change?.After.GetValueOrDefault(pool) ?? change?.FindRunningJob(pool))
            .DefaultIfEmpty()
            .Select(job => ListBoundRules(job).Where(rule => rule.Apply(labels) is not null))
            .Select(rules => RelabelRule.ApplyAll(rules, labels.With(label, FormatBound(bound))))
            .DistinctBy(outcome => outcome?.ToKey())
            .ToList();
        if (!IsScrapedWithBounds(metric, hasTarget: pools.Any()) || outcomes.TrueForAll(outcome => outcome?.ToKey() == labels.ToKey()))
        {
            return;
        }

        // Several endpoints can share the label job, and the series does not show which one it comes from.
        var certainty = series.IsAssumed ? Certainty.Partial : Certainty.Certain;
        series.NewLabels = outcomes is [var onlyOutcome] ? onlyOutcome : null;
        series.Cause ??= new(outcomes.Count > 1 ? Certainty.Possible : certainty, outcomes.Contains(null) ? FilterCause : MatcherCause);
    }

    /// <summary>OpenMetrics uses the shortest form, with an exponent from a million on, and never an integer.</summary>
    internal static string FormatBound(string text)
    {
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) || !double.IsFinite(number))
        {
            return text;
        }

        var shortest = number.ToString(CultureInfo.InvariantCulture);
        if (Math.Abs(number) is 0 or (>= 1e-4 and < 1e6))
        {
            return double.IsInteger(number) ? $"{shortest}.0" : shortest;
        }

        var digits = shortest.Split('E')[0].Replace(".", "", StringComparison.Ordinal).Trim('-', '0');
        var mantissa = digits.Length == 1 ? digits : digits.Insert(1, ".");
        var exponent = int.Parse(number.ToString("E16", CultureInfo.InvariantCulture).Split('E')[1], CultureInfo.InvariantCulture);
        return string.Create(CultureInfo.InvariantCulture, $"{(number < 0 ? "-" : "")}{mantissa}e{exponent:+00;-00}");
    }

    /// <summary>Federation declares every series as untyped. A renamed metric and a received one have no declaration.</summary>
    private bool IsScrapedWithBounds(string metric, bool hasTarget)
    {
        var family = metric.EndsWith("_bucket", StringComparison.Ordinal) ? metric[..^"_bucket".Length] : metric;
        var isRecorded = ruleSet.Recordings.Any(recording => recording.Metric == metric);
        var mayBeRenamed = !isRecorded && !typesByFamily.Contains(metric) && (hasTarget || !ruleSet.ReceivesSamples);
        return mayBeRenamed || typesByFamily[family].Any(type => type is "histogram" or "summary");
    }
}
