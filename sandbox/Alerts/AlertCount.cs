using System.Text.Json;

namespace GitOpsOperator.Sandbox.Alerts;

/// <summary>How often a receiver was notified of an alert in one status.</summary>
/// <param name="Receiver">Its name in Alertmanager's configuration.</param>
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
    /// <summary>When each notification arrived and who sent it, oldest first.</summary>
    public IReadOnlyList<AlertArrival> Arrivals { get; init; } = [];

    /// <summary>The alerts of one notification, once each.</summary>
    /// <param name="notification">As https://prometheus.io/docs/alerting/latest/configuration/#webhook_config has it.</param>
    /// <exception cref="KeyNotFoundException">A field is missing.</exception>
    /// <exception cref="InvalidOperationException">A field is of another type.</exception>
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

    /// <summary>Such as <c>firing Watchdog by default/team/web</c>.</summary>
    internal string Line => $"{Status} {Labels.GetValueOrDefault("alertname")} by {Receiver}";

    private static string Text(JsonElement parent, string name) => parent.GetProperty(name).GetString() ?? "";
}
