using System.Net;
using System.Text.Json;
using GitOpsOperator.Reconcile.Connecting;

namespace GitOpsOperator.Domains.Alertmanager.Live.Access;

/// <summary>Queries the status of Alertmanager processes and triggers configuration reloads.</summary>
public sealed class AlertmanagerEndpoints(TimeProvider time, PodConnections? connections = null) : IDisposable
{
    private const string LoadedHashMetric = "alertmanager_config_hash";
    private const string ReloadSucceededMetric = "alertmanager_config_last_reload_successful";
    private const string AlertsMetric = "alertmanager_alerts";

    /// <summary>The sum of Prometheus's own defaults for the resend delay and the evaluation interval.</summary>
    private static readonly TimeSpan ResendTime = TimeSpan.FromMinutes(2);

    private readonly ServerClient _client = new(time, connections);

    internal SilenceClient Silences => new(_client, time);

    /// <summary>Returns the status that the process reports, or null if the process does not respond.</summary>
    /// <exception cref="AccessDeniedException">The process denies access.</exception>
    public Task<AlertmanagerProcess?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.QueryOrThrowIfDeniedAsync<AlertmanagerProcess>(server, deadline: null, GetStatusAsync, cancellationToken);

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

    /// <summary>
    /// Returns the number of alerts in the process, or null if the request fails. The status query omits this metric, because a feature
    /// flag splits the metric by alert group, which can create too many series.
    /// </summary>
    public async Task<long?> CountAlertsAsync(ServerAddress server, CancellationToken cancellationToken) =>
        (long?)(await GetMetricsAsync(server, [AlertsMetric], cancellationToken))?.ListSeries(AlertsMetric).Sum(series => series.Value);

    /// <summary>Returns the names of the alerts that are inhibited and not silenced, or null if the request fails.</summary>
    public Task<ImmutableSortedSet<string>?> ListInhibitedAlertsAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.TryQueryAsync<ImmutableSortedSet<string>>(
            server,
            async (session, token) =>
                [
                    .. from alert in (await session.GetJsonAsync("api/v2/alerts?active=false&silenced=false", token)).EnumerateArray()
                    where alert.GetProperty("status").GetProperty("state").GetString() == "suppressed"
                    select alert.GetProperty("labels").TryGetProperty("alertname", out var name) ? name.ToString() : "",
                ],
            cancellationToken
        );

    /// <inheritdoc cref="ServerClient.ReloadAndGetErrorAsync"/>
    public Task<string?> ReloadAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.ReloadAndGetErrorAsync(server, cancellationToken);

    public void Dispose() => _client.Dispose();

    private async Task<AlertmanagerProcess?> GetStatusAsync(ServerSession session, CancellationToken cancellationToken)
    {
        var status = await session.GetJsonAsync("api/v2/status", cancellationToken);
        var metrics = await session.ReadMetricsAsync([LoadedHashMetric, ReloadSucceededMetric], cancellationToken);
        var cluster = status.GetProperty("cluster");
        List<JsonElement> peers =
            cluster.TryGetProperty("peers", out var peerList) && peerList.ValueKind == JsonValueKind.Array
                ? [.. peerList.EnumerateArray()]
                : [];
        return new(
            status.GetProperty("versionInfo").GetProperty("version").GetString() ?? "unknown",
            (long)(metrics[LoadedHashMetric] ?? 0),
            metrics[ReloadSucceededMetric] is 1,
            [.. peers.Select(peer => ParseHost(peer.GetProperty("address").GetString() ?? ""))]
        )
        {
            Items = [.. ReadReceivers(status).Select(name => new ConfiguredItem(ConfiguredKind.Receiver, name))],
            Name = ReadName(cluster),
            PeerNames = [.. peers.Select(ReadName).OfType<string>()],
            HasSettled = cluster.GetProperty("status").GetString() == "ready",
            HasStartedRecently = HasStartedRecently(status),
        };
    }

    /// <summary>The field <c>uptime</c> holds the start time. The absolute value limits the wait if the node's clock is ahead.</summary>
    private bool HasStartedRecently(JsonElement status) =>
        status.TryGetProperty("uptime", out var uptime)
        && uptime.TryGetDateTimeOffset(out var start)
        && (time.GetUtcNow() - start).Duration() < ResendTime;

    private static IEnumerable<string> ReadReceivers(JsonElement status) =>
        status.TryGetProperty("config", out var configuration)
            ? ConfiguredItem.ReadNames(configuration.GetProperty("original").GetString() ?? "", "receivers", "name")
            : [];

    private static string? ReadName(JsonElement member) => member.TryGetProperty("name", out var name) ? name.GetString() : null;

    private static string ParseHost(string address) =>
        IPEndPoint.TryParse(address, out var endpoint) ? endpoint.Address.ToString() : address;
}
