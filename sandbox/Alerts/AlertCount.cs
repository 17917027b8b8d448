using System.Text.Json;

namespace GitOpsOperator.Sandbox.Alerts;

/// <summary>The number of notifications that a receiver got for one alert with one status.</summary>
/// <param name="Receiver">The receiver's name in the Alertmanager configuration.</param>
/// <param name="Status"><c>firing</c> or <c>resolved</c>.</param>
/// <param name="Fingerprint">Alertmanager's hash of the labels.</param>
public sealed record AlertCount(
    string Receiver,
    string Status,
    string Fingerprint,
    IReadOnlyDictionary<string, string> Labels,
    int Notifications
)
{
    /// <summary>The arrival time and sender of each notification, oldest first.</summary>
    public IReadOnlyList<AlertArrival> Arrivals { get; init; } = [];

    /// <summary>Returns a count of 1 for each alert in a notification.</summary>
    /// <param name="notification">The webhook payload (https://prometheus.io/docs/alerting/latest/configuration/#webhook_config).</param>
    /// <exception cref="KeyNotFoundException">A field is missing.</exception>
    /// <exception cref="InvalidOperationException">A field has the wrong type.</exception>
    internal static IReadOnlyList<AlertCount> Of(JsonElement notification)
    {
        var receiver = Text(notification, "receiver");
        var sender = notification.TryGetProperty("externalURL", out var url) ? url.GetString() : null;
        var arrival = new AlertArrival(TimeProvider.System.GetUtcNow(), sender ?? "");
        return
        [
            .. notification
                .GetProperty("alerts")
                .EnumerateArray()
                .Select(alert => new AlertCount(
                    receiver,
                    Text(alert, "status"),
                    Text(alert, "fingerprint"),
                    alert.GetProperty("labels").EnumerateObject().ToDictionary(label => label.Name, label => label.Value.GetString() ?? ""),
                    1
                )
                {
                    Arrivals = [arrival],
                }),
        ];
    }

    /// <summary>The log line for this alert, such as <c>firing Watchdog by default/team/web</c>.</summary>
    internal string Line => $"{Status} {Labels.GetValueOrDefault("alertname")} by {Receiver}";

    private static string Text(JsonElement parent, string name) => parent.GetProperty(name).GetString() ?? "";
}
