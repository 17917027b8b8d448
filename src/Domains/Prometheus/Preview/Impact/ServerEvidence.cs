using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <param name="Pool">The name of the target's job.</param>
/// <param name="Discovered">The labels before relabeling.</param>
/// <param name="Interval">Zero if it is unknown.</param>
internal sealed record LiveTarget(
    string Pool,
    AlertLabels Discovered,
    AlertLabels Labels,
    TimeSpan Interval,
    TimeSpan ScrapeTime,
    bool IsUp
)
{
    public string? Url { get; init; }
}

/// <summary>Reads the current targets and series of a server. A failed or refused query throws an exception.</summary>
internal sealed class ServerEvidence(HistoryQueries queries, QueryBudget budget, int shardCount)
{
    public const string FiringAlerts = "ALERTS{alertstate=\"firing\"}";

    /// <summary>With more jobs, one request for all targets is cheaper.</summary>
    private const int MaxSeparatePools = 4;

    private readonly Dictionary<string, List<LiveTarget>> _allTargetsByState = [];

    public int ShardCount => shardCount;

    /// <summary>The active targets of all jobs, or null if no request has needed them.</summary>
    public List<LiveTarget>? KnownTargets => _allTargetsByState.GetValueOrDefault("active");

    public static string Quote(string text) => JsonSerializer.Serialize(text);

    /// <param name="state">Either <c>active</c> or <c>dropped</c>.</param>
    /// <param name="pools">The names of the jobs, or null for all jobs.</param>
    public async Task<ILookup<string, LiveTarget>> ListTargetsAsync(
        string state,
        IReadOnlyCollection<string>? pools,
        CancellationToken cancellationToken
    )
    {
        Task<List<LiveTarget>> ListAsync(string filter) =>
            queries.ListAsync(
                $"api/v1/targets?state={state}{filter}",
                data => ListItems(data.GetProperty($"{state}Targets")).Select(ReadTarget),
                cancellationToken
            );

        if (pools is not { Count: <= MaxSeparatePools })
        {
            var allTargets = _allTargetsByState.GetValueOrDefault(state) ?? (_allTargetsByState[state] = await ListAsync(""));
            var desiredPools = pools?.ToHashSet();
            return allTargets.Where(target => desiredPools?.Contains(target.Pool) != false).ToLookup(target => target.Pool);
        }

        // Old releases ignore the filter.
        var targets = new List<LiveTarget>();
        foreach (var pool in pools)
        {
            targets.AddRange((await ListAsync($"&scrapePool={Uri.EscapeDataString(pool)}")).Where(target => target.Pool == pool));
        }

        return targets.ToLookup(target => target.Pool);
    }

    public Task<List<(AlertLabels Labels, double Value)>> QueryAsync(string expression, CancellationToken cancellationToken) =>
        queries.ListAsync(
            $"api/v1/query?query={Uri.EscapeDataString(expression)}&time={budget.End.ToUnixTimeMilliseconds() / 1000m}",
            data => ListItems(data.GetProperty("result")).Select(sample => (ReadLabels(sample, "metric"), ReadValue(sample))),
            cancellationToken
        );

    public Task<List<AlertLabels>> ListFiringAlertsAsync(CancellationToken cancellationToken) =>
        ListAlertsAsync(FiringAlerts, cancellationToken);

    /// <summary>Lists the alerts that have fired during the preview's period.</summary>
    public Task<List<AlertLabels>> ListFiredAlertsAsync(CancellationToken cancellationToken) =>
        ListAlertsAsync($"last_over_time({FiringAlerts}[{(long)(budget.End - budget.Start).TotalSeconds}s])", cancellationToken);

    private async Task<List<AlertLabels>> ListAlertsAsync(string expression, CancellationToken cancellationToken) =>
        (await QueryAsync(expression, cancellationToken)).ConvertAll(alert => alert.Labels.Without([Selector.NameLabel, "alertstate"]));

    /// <summary>Lists the labels of one target for each job and namespace, if the job had targets in the period but has none now.</summary>
    public async Task<List<AlertLabels>> ListFormerTargetsAsync(CancellationToken cancellationToken)
    {
        var period = HistoryQueries.FormatPeriod(budget.Start, budget.End);
        var allJobs = await queries.ListAsync($"api/v1/label/job/values?{period}&match%5B%5D=up", ReadTexts, cancellationToken);
        var currentJobs = (await QueryAsync("group by(job)(up)", cancellationToken)).Select(sample => sample.Labels.Find("job"));
        var filters = FormatFilters(allJobs.Except(currentJobs).Select(job => $"up{{job={Quote(job!)}}}"));
        var series = filters is "" ? [] : await queries.ListAsync($"api/v1/series?{period}{filters}", ReadSeries, cancellationToken);
        return [.. series.DistinctBy(labels => labels.ToKey(["job", "namespace"])).Select(labels => labels.Without([Selector.NameLabel]))];
    }

    /// <summary>Lists the metrics that had a series during the preview's period. This request reads only the index.</summary>
    /// <param name="selectors">The series to consider, or none for all series.</param>
    public async Task<HashSet<string>> ListMetricsAsync(IEnumerable<string> selectors, CancellationToken cancellationToken)
    {
        var path = $"api/v1/label/__name__/values?{HistoryQueries.FormatPeriod(budget.Start, budget.End)}{FormatFilters(selectors)}";
        return [.. await queries.ListAsync(path, ReadTexts, cancellationToken)];
    }

    /// <summary>Lists the types that the active targets declare, by metric family.</summary>
    public async Task<ILookup<string, string>> ListTypesAsync(CancellationToken cancellationToken)
    {
        static IEnumerable<(string Family, string Type)> Read(JsonElement data) =>
            from family in data.EnumerateObject()
            from entry in ListItems(family.Value)
            select (family.Name, $"{entry.GetProperty("type")}");

        var types = await queries.ListAsync("api/v1/metadata?limit=-1", Read, cancellationToken);
        return types.ToLookup(item => item.Family, item => item.Type);
    }

    private static string FormatFilters(IEnumerable<string> selectors) =>
        string.Concat(selectors.Select(selector => $"&match%5B%5D={Uri.EscapeDataString(selector)}"));

    private static IEnumerable<string> ReadTexts(JsonElement list) => ListItems(list).Select(item => $"{item}");

    private static IEnumerable<AlertLabels> ReadSeries(JsonElement list) => ListItems(list).Select(ReadLabels);

    /// <summary>Older releases omit the pool of a dropped target, but its discovered label <c>job</c> usually has the same value.</summary>
    private static LiveTarget ReadTarget(JsonElement target)
    {
        string? GetText(string field) => target.TryGetProperty(field, out var value) ? $"{value}" : null;

        var discovered = ReadLabels(target, "discoveredLabels");
        var interval = PrometheusDuration.TryParse(GetText("scrapeInterval"), out var duration) ? duration : TimeSpan.Zero;
        var scrapeTime = TimeSpan.FromSeconds(target.TryGetProperty("lastScrapeDuration", out var seconds) ? seconds.GetDouble() : 0);
        return new(
            GetText("scrapePool") ?? discovered.Find("job")!,
            discovered,
            ReadLabels(target, "labels"),
            interval,
            scrapeTime,
            GetText("health") != "down"
        )
        {
            Url = GetText("scrapeUrl"),
        };
    }

    public static AlertLabels ReadLabels(JsonElement parent, string field) =>
        parent.TryGetProperty(field, out var labels) ? ReadLabels(labels) : AlertLabels.None;

    private static AlertLabels ReadLabels(JsonElement labels) =>
        AlertLabels.From(labels.EnumerateObject().ToImmutableDictionary(label => label.Name, label => $"{label.Value}"));

    /// <summary>A native histogram has no value.</summary>
    private static double ReadValue(JsonElement sample) =>
        sample.TryGetProperty("value", out var pair) && double.TryParse($"{pair[1]}", CultureInfo.InvariantCulture, out var value)
            ? value
            : 0;

    private static JsonElement[] ListItems(JsonElement list) => list.ValueKind == JsonValueKind.Null ? [] : [.. list.EnumerateArray()];
}
