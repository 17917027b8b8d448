using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

public sealed partial class PrometheusEndpoints
{
    /// <summary>Returns some of the process's own metrics, or null if the request fails.</summary>
    public Task<ScrapedValues?> GetMetricsAsync(
        ServerAddress server,
        IReadOnlyCollection<string> names,
        CancellationToken cancellationToken
    ) =>
        _client.TryQueryAsync<ScrapedValues>(
            server,
            async (session, token) => await session.ReadMetricsAsync(names, token),
            cancellationToken
        );

    /// <summary>Returns the URLs of the active Alertmanagers, or null if the request fails.</summary>
    public Task<ImmutableSortedSet<string>?> ListAlertmanagersAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.TryQueryAsync<ImmutableSortedSet<string>>(
            server,
            async (session, token) =>
                (await GetApiDataAsync(session, "api/v1/alertmanagers", token))
                    .GetProperty("activeAlertmanagers")
                    .EnumerateArray()
                    .Select(alertmanager => GetText(alertmanager, "url") ?? "")
                    .ToImmutableSortedSet(StringComparer.Ordinal),
            cancellationToken
        );

    /// <summary>Returns the pending and firing alerts by their selectors, or null if the request fails.</summary>
    internal Task<Dictionary<string, ActiveAlert>?> ListAlertsAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.TryQueryAsync<Dictionary<string, ActiveAlert>>(
            server,
            async (session, token) =>
                (await GetApiDataAsync(session, "api/v1/alerts", token))
                    .GetProperty("alerts")
                    .EnumerateArray()
                    .Select(ActiveAlert.Read)
                    .OrderByDescending(alert => alert.IsFiring)
                    .DistinctBy(alert => alert.Selector)
                    .ToDictionary(alert => alert.Selector),
            cancellationToken
        );

    /// <summary>Returns the alerts that have fired within a range that ends now, or null if the request fails.</summary>
    internal Task<List<ActiveAlert>?> ListFiredAlertsAsync(ServerAddress server, TimeSpan range, CancellationToken cancellationToken)
    {
        var query = Uri.EscapeDataString(SelectWithin("ALERTS{alertstate=\"firing\"}", range));
        return _client.TryQueryAsync<List<ActiveAlert>>(
            server,
            async (session, token) =>
                (await GetApiDataAsync(session, $"api/v1/query?query={query}", token))
                    .GetProperty("result")
                    .EnumerateArray()
                    .Select(ActiveAlert.ReadSeries)
                    .ToList(),
            cancellationToken
        );
    }

    private static string SelectWithin(string selector, TimeSpan range) =>
        string.Create(CultureInfo.InvariantCulture, $"last_over_time({selector}[{Math.Max(1, (long)range.TotalSeconds)}s])");

    /// <summary>Returns whether a selector has a sample within a range that ends now, or null if the request fails.</summary>
    /// <param name="range">Null selects the series that are not stale.</param>
    internal async Task<bool?> HasSamplesAsync(ServerAddress server, string selector, TimeSpan? range, CancellationToken cancellationToken)
    {
        var query = $"count({(range is null ? selector : SelectWithin(selector, range.Value))})";
        var result = await _client.TryQueryAsync<object>(
            server,
            async (session, token) => await QueryCountAsync(session, query, token) > 0,
            cancellationToken
        );
        return (bool?)result;
    }

    /// <summary>Returns the result of each active target's last scrape, or null if the request fails.</summary>
    internal Task<List<TargetScrape>?> ListScrapesAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.TryQueryAsync<List<TargetScrape>>(
            server,
            async (session, token) =>
                (await GetApiDataAsync(session, "api/v1/targets?state=active", token))
                    .GetProperty("activeTargets")
                    .EnumerateArray()
                    .Select(ReadScrape)
                    .ToList(),
            cancellationToken
        );

    private static TargetScrape ReadScrape(JsonElement target)
    {
        var hasStart = target.GetProperty("lastScrape").TryGetDateTimeOffset(out var start);
        var startedAt = hasStart ? (start - DateTimeOffset.UnixEpoch).TotalSeconds : 0;
        return new(GetText(target, "scrapePool") ?? "", GetText(target, "health"), startedAt);
    }

    /// <summary>Returns the discovered labels of each target that a job has dropped, or null if the request fails.</summary>
    public Task<List<ILookup<string, string>>?> ListDroppedTargetsAsync(
        ServerAddress server,
        string job,
        CancellationToken cancellationToken
    ) =>
        _client.TryQueryAsync<List<ILookup<string, string>>>(
            server,
            async (session, token) =>
                (await GetApiDataAsync(session, $"api/v1/targets?state=dropped&scrapePool={Uri.EscapeDataString(job)}", token))
                    .GetProperty("droppedTargets")
                    .EnumerateArray()
                    .Select(ReadDiscoveredLabels)
                    .ToList(),
            cancellationToken
        );

    private static ILookup<string, string> ReadDiscoveredLabels(JsonElement target) =>
        target.GetProperty("discoveredLabels").EnumerateObject().ToLookup(label => label.Name, label => label.Value.GetString() ?? "");
}

/// <param name="Health"><c>up</c>, <c>down</c>, or <c>unknown</c> before the first scrape.</param>
/// <param name="StartedAt">The Unix time at which the scrape started.</param>
internal sealed record TargetScrape(string Job, string? Health, double StartedAt);
