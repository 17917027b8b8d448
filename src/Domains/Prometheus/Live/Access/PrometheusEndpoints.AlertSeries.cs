using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

public sealed partial class PrometheusEndpoints
{
    /// <summary>
    /// Returns the start of each active alert, and 0 for a resolved one, which Prometheus resends for 15 minutes (rules/alerting.go).
    /// </summary>
    private const string RecentAlertsQuery =
        "ALERTS * ignoring (alertstate) group_left () ALERTS_FOR_STATE "
        + "or ignoring (alertstate) 0 * count_over_time(ALERTS{alertstate=\"firing\"}[20m])";

    /// <summary>Returns the alerts that are active or that the process may still send as resolved, or null if the request fails.</summary>
    internal Task<List<RecentAlert>?> ListRecentAlertsAsync(ServerAddress server, CancellationToken cancellationToken) =>
        _client.TryQueryAsync<List<RecentAlert>>(
            server,
            async (session, token) =>
            {
                var data = await GetApiDataAsync(session, $"api/v1/query?query={Uri.EscapeDataString(RecentAlertsQuery)}", token);
                return [.. data.GetProperty("result").EnumerateArray().Select(RecentAlert.Read)];
            },
            cancellationToken
        );
}

/// <param name="ActiveAt">The Unix time at which the alert became pending, or 0 if it is resolved.</param>
internal sealed record RecentAlert(AlertLabels Labels, RecentAlertState State, double ActiveAt)
{
    public string Key { get; } = Labels.ToKey();

    public static RecentAlert Read(JsonElement sample)
    {
        var labels = sample.GetProperty("metric").EnumerateObject().ToImmutableDictionary(label => label.Name, label => $"{label.Value}");
        var activeAt = double.Parse($"{sample.GetProperty("value")[1]}", CultureInfo.InvariantCulture);
        var activeState = labels.GetValueOrDefault("alertstate") == "firing" ? RecentAlertState.Firing : RecentAlertState.Pending;
        return new(AlertLabels.From(labels.Remove("alertstate")), activeAt == 0 ? RecentAlertState.Resolved : activeState, activeAt);
    }
}

internal enum RecentAlertState
{
    Resolved,
    Pending,
    Firing,
}
