using System.Text.Json;
using GitOpsOperator.Reconcile.Connecting;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>
/// Queries the HTTP API of one Prometheus process at its pod's address (https://prometheus.io/docs/prometheus/latest/querying/api/).
/// </summary>
/// <param name="areAgents">True if the processes are agents, which serve neither the rules API nor the query API.</param>
/// <param name="connections">See <see cref="ServerClient(TimeProvider, PodConnections)"/>.</param>
public sealed partial class PrometheusEndpoints(TimeProvider time, bool areAgents = false, PodConnections? connections = null) : IDisposable
{
    private const string OldestSampleMetric = "prometheus_tsdb_lowest_timestamp_seconds";
    private const string BlockBytesMetric = "prometheus_tsdb_storage_blocks_bytes";

    private readonly ServerClient _client = new(time, connections);

    /// <summary>
    /// Returns the status of a Prometheus process, or null if the process is unresponsive. A CPU-starved process responds quickly only to
    /// the readiness check, so all other requests have a longer timeout.
    /// </summary>
    /// <exception cref="AccessDeniedException">The process denies access.</exception>
    public async Task<PrometheusProcess?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        var readiness = await _client.QueryOrThrowIfDeniedAsync<object>(
            server,
            deadline: null,
            async (session, token) => await session.IsOkAsync("-/ready", token),
            cancellationToken
        );
        if (readiness is not bool isReady)
        {
            return null;
        }

        return await _client.QueryOrThrowIfDeniedAsync<PrometheusProcess>(
            server,
            ServerClient.BusyDeadline,
            (session, token) => GetStatusAsync(session, isReady, token),
            cancellationToken
        );
    }

    /// <summary>
    /// Returns the number of scraped targets and the number of healthy targets, or null if the request fails. For a server, the counts come
    /// from the <c>up</c> series. For an agent, they come from the target list.
    /// </summary>
    public Task<ScrapedTargets?> CountTargetsAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.TryQueryAsync<ScrapedTargets>(server, QueryTargetCountsAsync, cancellationToken);

    private async Task<ScrapedTargets?> QueryTargetCountsAsync(ServerSession session, CancellationToken cancellationToken)
    {
        if (areAgents)
        {
            return CountAgentTargets(await GetApiDataAsync(session, "api/v1/targets?state=active", cancellationToken));
        }

        var targetCount = await QueryCountAsync(session, "count(up)", cancellationToken);
        var healthyCount = await QueryCountAsync(session, "sum(up)", cancellationToken);
        return new(targetCount, healthyCount);
    }

    /// <summary>The query returns an empty result if no series exist, which counts as 0.</summary>
    private static async Task<int> QueryCountAsync(ServerSession session, string query, CancellationToken cancellationToken)
    {
        var response = await GetApiDataAsync(session, $"api/v1/query?query={Uri.EscapeDataString(query)}", cancellationToken);
        var sampleValues = response.GetProperty("result").EnumerateArray().Select(sample => sample.GetProperty("value")[1].GetString());
        return int.TryParse(sampleValues.FirstOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : 0;
    }

    /// <summary>Returns the age and size of the stored data, or null if the request fails or the process has no data.</summary>
    public Task<HistoryLive?> GetHistoryAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.TryQueryAsync<HistoryLive>(server, ReadHistoryAsync, cancellationToken);

    private async Task<HistoryLive?> ReadHistoryAsync(ServerSession session, CancellationToken cancellationToken)
    {
        const double MaxPlausibleBytes = 1e18;

        // Read the process's own metrics endpoint, because an instant query cannot find samples older than the lookback period.
        var metrics = await session.ReadMetricsAsync([OldestSampleMetric, BlockBytesMetric], cancellationToken);
        var oldestSampleSeconds = metrics[OldestSampleMetric];
        if (oldestSampleSeconds is null || !IsPlausibleUnixTime(oldestSampleSeconds.Value))
        {
            return null;
        }

        var age = time.GetUtcNow() - DateTimeOffset.FromUnixTimeSeconds((long)oldestSampleSeconds.Value);
        var reportedBytes = metrics[BlockBytesMetric];
        var blockBytes = reportedBytes is >= 0 and < MaxPlausibleBytes ? (long)reportedBytes.Value : 0;
        return age > TimeSpan.Zero ? new(age, blockBytes) : null;
    }

    /// <inheritdoc cref="ServerClient.ReloadAndGetErrorAsync"/>
    public Task<string?> ReloadAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.ReloadAndGetErrorAsync(server, cancellationToken);

    public void Dispose() => _client.Dispose();

    private async Task<PrometheusProcess?> GetStatusAsync(ServerSession session, bool isReady, CancellationToken cancellationToken)
    {
        var buildInfo = await GetApiDataAsync(session, "api/v1/status/buildinfo", cancellationToken);
        var runtimeInfo = await GetApiDataAsync(session, "api/v1/status/runtimeinfo", cancellationToken);
        var configuration = await GetApiDataAsync(session, "api/v1/status/config", cancellationToken);

        // Prometheus does not serve rules while it replays its write-ahead log.
        var servesRules = isReady && !areAgents;
        var groups = servesRules ? GetGroups(await GetApiDataAsync(session, "api/v1/rules?exclude_alerts=true", cancellationToken)) : [];
        var ruleMarks = ReadRuleMarks(groups);
        var configurationYaml = GetText(configuration, "yaml") ?? "";
        var hasJobFiles = configurationYaml.Contains("scrape_config_files:", StringComparison.Ordinal);
        var pools = hasJobFiles ? await ListScrapePoolsAsync(session, cancellationToken) : [];

        var marker = ReadConfigurationMarker(configurationYaml);
        var reloadSucceeded = runtimeInfo.TryGetProperty("reloadConfigSuccess", out var success) && success.ValueKind == JsonValueKind.True;
        var groupCount = groups.Count(group => group.GetProperty("name").GetString() != PrometheusMarkers.RuleGroup);
        return new(GetText(buildInfo, "version") ?? "unknown", isReady, marker.Digest, ruleMarks, reloadSucceeded, groupCount)
        {
            Retention = Retention.FromRuntimeInfo(GetText(runtimeInfo, "storageRetention")),
            Work = LoadedWork.Read(configurationYaml, pools, groups.Where(group => !IsMarkerGroup(group))),
            ConfigurationGeneration = marker.Generation,
            JobMarks = [.. pools.Where(pool => pool.StartsWith(PrometheusMarkers.JobPrefix, StringComparison.Ordinal))],
            Items = marker.Digest is null ? PrometheusItems.Read(configurationYaml, groups) : [],
            ScrapeInterval = FindMaxScrapeInterval(configurationYaml),
            ReportedDigest = isReady ? ReportedFilesDigest.Compute(configuration, groups) : null,
            ScrapingShards = marker.ScrapingShardCount,
        };
    }

    private static ImmutableSortedSet<string> ReadRuleMarks(List<JsonElement> groups) =>
        groups
            .Where(IsMarkerGroup)
            .SelectMany(group => group.GetProperty("rules").EnumerateArray())
            .Select(ReadMarker)
            .OfType<string>()
            .ToImmutableSortedSet(StringComparer.Ordinal);

    private (string? Digest, string? Generation, int ScrapingShardCount) ReadConfigurationMarker(string configurationYaml)
    {
        // Search only the configuration section in which the operator places the digest marker. Other sections may contain markers too, if
        // a user copied a monitor from a running configuration.
        var markerSection = (areAgents ? AgentJobRegex() : RuleFilesRegex()).Match(configurationYaml).Value;
        var markerMatch = ConfigurationMarkerRegex().Match(markerSection);
        var generationMatch = GenerationRegex().Match(markerSection);
        var shardCountGroup = markerMatch.Groups[2];
        return (
            Digest: markerMatch.Success ? markerMatch.Groups[1].Value : null,
            Generation: generationMatch.Success ? generationMatch.Groups[1].Value : null,
            ScrapingShardCount: shardCountGroup.Success ? int.Parse(shardCountGroup.ValueSpan, CultureInfo.InvariantCulture) : 0
        );
    }

    /// <summary>
    /// Returns the names of the scrape pools, which include the jobs and digest markers of the loaded scrape job files. The
    /// configuration API omits the content of those files. A successful reload does not prove that the files were loaded, because
    /// Prometheus accepts a file pattern that matches no files.
    /// </summary>
    private static async Task<List<string>> ListScrapePoolsAsync(ServerSession session, CancellationToken cancellationToken) =>
        [
            .. (await GetApiDataAsync(session, "api/v1/scrape_pools", cancellationToken))
                .GetProperty("scrapePools")
                .EnumerateArray()
                .Select(pool => pool.GetString() ?? ""),
        ];

    private static bool IsPlausibleUnixTime(double seconds) => seconds is > 0 and < 1e11;

    private static TimeSpan FindMaxScrapeInterval(string configuration)
    {
        var intervals = ScrapeIntervalRegex()
            .Matches(configuration)
            .Select(match => PrometheusDuration.TryParse(match.Groups[1].Value, out var interval) ? interval : TimeSpan.Zero)
            .ToList();
        var globalInterval = intervals.FirstOrDefault();
        var jobIntervals = intervals.Skip(1);
        return jobIntervals.DefaultIfEmpty(globalInterval).Max();
    }

    private static async Task<JsonElement> GetApiDataAsync(ServerSession session, string path, CancellationToken cancellationToken) =>
        (await session.GetJsonAsync(path, cancellationToken)).GetProperty("data");

    private static ScrapedTargets CountAgentTargets(JsonElement targets)
    {
        var targetsByHealth = targets.GetProperty("activeTargets").EnumerateArray().ToLookup(target => GetText(target, "health"));
        var upCount = targetsByHealth["up"].Count();
        var downCount = targetsByHealth["down"].Count();
        return new(upCount + downCount, upCount);
    }

    private static List<JsonElement> GetGroups(JsonElement data) => [.. data.GetProperty("groups").EnumerateArray()];

    /// <summary>
    /// Returns true if a rule group is the operator's marker group, based on the group's name and file. Labels cannot identify the marker
    /// group, because a user may have copied the same labels when exporting rules from a running Prometheus.
    /// </summary>
    private static bool IsMarkerGroup(JsonElement group) =>
        GetText(group, "name") == PrometheusMarkers.RuleGroup
        && GetText(group, "file")?.EndsWith($"/{PrometheusMarkers.RuleFile}", StringComparison.Ordinal) == true;

    private static string? ReadMarker(JsonElement rule) =>
        rule.TryGetProperty("labels", out var labels) && labels.ValueKind == JsonValueKind.Object
            ? PrometheusMarkers.Combine(GetText(labels, PrometheusMarkers.RuleLabel), GetText(labels, PrometheusMarkers.GenerationLabel))
            : null;

    private static string? GetText(JsonElement data, string name) => data.TryGetProperty(name, out var value) ? value.GetString() : null;

    [GeneratedRegex(@"^rule_files:\n(?:[ -].*(?:\n|\z))*", RegexOptions.Multiline)]
    private static partial Regex RuleFilesRegex();

    [GeneratedRegex("^- job_name: " + PrometheusMarkers.AgentJob + @"\n(?: .*(?:\n|\z))*", RegexOptions.Multiline)]
    private static partial Regex AgentJobRegex();

    [GeneratedRegex("/" + PrometheusMarkers.ConfigurationPrefix + "([0-9a-f]{16})(?:-of-([0-9]{1,4}))?/")]
    private static partial Regex ConfigurationMarkerRegex();

    [GeneratedRegex("/" + PrometheusMarkers.GenerationPrefix + "([0-9a-f]+)/")]
    private static partial Regex GenerationRegex();

    [GeneratedRegex(@"^  scrape_interval: (\w+)$", RegexOptions.Multiline)]
    private static partial Regex ScrapeIntervalRegex();
}
