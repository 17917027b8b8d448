using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>
/// Asks one Prometheus process, at its pod's own address (https://prometheus.io/docs/prometheus/latest/querying/api/).
/// </summary>
/// <param name="areAgents">They can be asked neither for rules nor for samples.</param>
/// <param name="connections">As <see cref="ServerClient(TimeProvider, PodConnections)"/>.</param>
public sealed partial class PrometheusEndpoints(TimeProvider time, bool areAgents = false, PodConnections? connections = null) : IDisposable
{
    private const string Oldest = "prometheus_tsdb_lowest_timestamp_seconds";
    private const string Stored = "prometheus_tsdb_storage_blocks_bytes";

    private readonly ServerClient _client = new(time, connections);

    /// <summary>
    /// Returns what the process says of itself. Null if it does not answer. One with little processor time says at once whether it is
    /// ready, and takes its time for the rest.
    /// </summary>
    public async Task<PrometheusProcess?> StatusAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        var answer = await _client.AskAsync<object>(
            server,
            async (session, stop) => await session.IsOkAsync("-/ready", stop),
            cancellationToken
        );
        return answer is bool ready
            ? await _client.AskAsync<PrometheusProcess>(
                server,
                ServerClient.BusyDeadline,
                (session, stop) => StatusAsync(session, ready, stop),
                cancellationToken
            )
            : null;
    }

    /// <summary>What the process has scraped, by its own series or an agent's list of targets; null where it does not tell.</summary>
    public Task<ScrapedTargets?> TargetsAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        return _client.AskAsync<ScrapedTargets>(
            server,
            async (session, stop) =>
                areAgents
                    ? ScrapedByAgent(await GetAsync(session, "api/v1/targets?state=active", stop))
                    : new(await ValueAsync(session, "count(up)", stop), await ValueAsync(session, "sum(up)", stop)),
            cancellationToken
        );

        // No series at all is no answer, which is none that are up.
        static async Task<int> ValueAsync(ServerSession session, string query, CancellationToken cancellationToken) =>
            (await GetAsync(session, $"api/v1/query?query={Uri.EscapeDataString(query)}", cancellationToken))
                .GetProperty("result")
                .EnumerateArray()
                .Select(sample =>
                    int.TryParse(sample.GetProperty("value")[1].GetString(), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
                        ? value
                        : 0
                )
                .FirstOrDefault();
    }

    /// <summary>What the process holds; null where it does not tell, or holds nothing.</summary>
    public Task<HistoryLive?> HistoryAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.AskAsync<HistoryLive>(
            server,
            async (session, stop) =>
            {
                // Of the process' own metrics, since no query finds what is older than the lookback.
                var metrics = await session.MetricsAsync([Oldest, Stored], stop);
                return
                    metrics[Oldest] is { } seconds
                    && seconds is > 0 and < 1e11
                    && time.GetUtcNow() - DateTimeOffset.FromUnixTimeSeconds((long)seconds) is var age
                    && age > TimeSpan.Zero
                    ? new(age, metrics[Stored] is { } bytes and >= 0 and < 1e18 ? (long)bytes : 0)
                    : null;
            },
            cancellationToken
        );

    /// <inheritdoc cref="ServerClient.ReloadAsync"/>
    public Task<string?> ReloadAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.ReloadAsync(server, cancellationToken);

    public void Dispose() => _client.Dispose();

    private async Task<PrometheusProcess?> StatusAsync(ServerSession session, bool ready, CancellationToken cancellationToken)
    {
        var build = await GetAsync(session, "api/v1/status/buildinfo", cancellationToken);
        var runtime = await GetAsync(session, "api/v1/status/runtimeinfo", cancellationToken);
        var configuration = await GetAsync(session, "api/v1/status/config", cancellationToken);

        // While it replays its history the rules are not served yet.
        var groups = ready && !areAgents ? Groups(await GetAsync(session, "api/v1/rules?exclude_alerts=true", cancellationToken)) : [];
        var ruleMarks = groups
            .Where(IsMarker)
            .SelectMany(group => group.GetProperty("rules").EnumerateArray())
            .Select(Mark)
            .OfType<string>()
            .ToImmutableSortedSet(StringComparer.Ordinal);
        var text = Text(configuration, "yaml") ?? "";

        // Monitors may have been copied from what a Prometheus shows, with the marks in it.
        var marks = (areAgents ? AgentJob() : RuleFiles()).Match(text).Value;
        var marker = ConfigurationMarker().Match(marks);
        return new(
            Text(build, "version") ?? "unknown",
            ready,
            marker.Success ? marker.Groups[1].Value : null,
            ruleMarks,
            runtime.TryGetProperty("reloadConfigSuccess", out var succeeded) && succeeded.ValueKind == JsonValueKind.True,
            groups.Count(group => group.GetProperty("name").GetString() != PrometheusMarkers.RuleGroup)
        )
        {
            Retention = Retention.OfRuntime(Text(runtime, "storageRetention")),
            FailingRules = groups.Sum(group => group.GetProperty("rules").EnumerateArray().Count(rule => Text(rule, "health") == "err")),
            ConfigurationGeneration = GenerationMarker().Match(marks) is { Success: true } generation ? generation.Groups[1].Value : null,
            JobMarks = text.Contains("scrape_config_files:", StringComparison.Ordinal)
                ? await JobMarksAsync(session, cancellationToken)
                : [],
            ScrapeInterval = LongestInterval(text),
            Shown = ready ? ShownFiles.DigestOf(configuration, groups) : null,
            ScrapingShards = marker.Groups[2].Success ? int.Parse(marker.Groups[2].ValueSpan, CultureInfo.InvariantCulture) : 0,
        };
    }

    /// <summary>
    /// A configuration is shown without the files of jobs that it names, and a name that matches none is no error: what was read is told by
    /// the jobs that there are.
    /// </summary>
    private static async Task<ImmutableSortedSet<string>> JobMarksAsync(ServerSession session, CancellationToken cancellationToken) =>
        [
            .. (await GetAsync(session, "api/v1/scrape_pools", cancellationToken))
                .GetProperty("scrapePools")
                .EnumerateArray()
                .Select(pool => pool.GetString()!)
                .Where(pool => pool.StartsWith(PrometheusMarkers.JobPrefix, StringComparison.Ordinal)),
        ];

    /// <summary>The whole's own stands first, and is that of no job where jobs are shown.</summary>
    private static TimeSpan LongestInterval(string configuration)
    {
        var all = ScrapeIntervals()
            .Matches(configuration)
            .Select(match => PrometheusDuration.TryParse(match.Groups[1].Value, out var interval) ? interval : TimeSpan.Zero)
            .ToList();
        return all.Skip(1).DefaultIfEmpty(all.FirstOrDefault()).Max();
    }

    private static async Task<JsonElement> GetAsync(ServerSession session, string path, CancellationToken cancellationToken) =>
        (await session.GetJsonAsync(path, cancellationToken)).GetProperty("data");

    private static ScrapedTargets ScrapedByAgent(JsonElement targets)
    {
        var health = targets.GetProperty("activeTargets").EnumerateArray().Select(target => Text(target, "health")).ToLookup(text => text);
        return new(health["up"].Count() + health["down"].Count(), health["up"].Count());
    }

    private static List<JsonElement> Groups(JsonElement data) => [.. data.GetProperty("groups").EnumerateArray()];

    /// <summary>Anybody may give a rule of theirs the same labels, such as by exporting what a Prometheus runs.</summary>
    private static bool IsMarker(JsonElement group) =>
        Text(group, "name") == PrometheusMarkers.RuleGroup
        && Text(group, "file")?.EndsWith($"/{PrometheusMarkers.RuleFile}", StringComparison.Ordinal) == true;

    private static string? Mark(JsonElement rule) =>
        rule.TryGetProperty("labels", out var labels) && labels.ValueKind == JsonValueKind.Object
            ? PrometheusMarkers.Combine(Text(labels, PrometheusMarkers.RuleLabel), Text(labels, PrometheusMarkers.GenerationLabel))
            : null;

    private static string? Text(JsonElement data, string name) => data.TryGetProperty(name, out var value) ? value.GetString() : null;

    [GeneratedRegex(@"^rule_files:\n(?:[ -].*(?:\n|\z))*", RegexOptions.Multiline)]
    private static partial Regex RuleFiles();

    [GeneratedRegex("^- job_name: " + PrometheusMarkers.AgentJob + @"\n(?: .*(?:\n|\z))*", RegexOptions.Multiline)]
    private static partial Regex AgentJob();

    [GeneratedRegex("/" + PrometheusMarkers.ConfigurationPrefix + "([0-9a-f]{16})(?:-of-([0-9]{1,4}))?/")]
    private static partial Regex ConfigurationMarker();

    [GeneratedRegex("/" + PrometheusMarkers.GenerationPrefix + "([0-9a-f]+)/")]
    private static partial Regex GenerationMarker();

    [GeneratedRegex(@"^  scrape_interval: (\w+)$", RegexOptions.Multiline)]
    private static partial Regex ScrapeIntervals();
}
