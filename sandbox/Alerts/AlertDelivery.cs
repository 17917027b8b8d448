namespace GitOpsOperator.Sandbox.Alerts;

/// <summary>
/// Compares the alerts that Prometheus fired with the notifications that arrived. Each alert should have exactly one "firing" notification.
/// </summary>
/// <param name="Fired">The labels of each fired alert, as reported by Prometheus.</param>
/// <param name="Counts">All notifications that reached the receiver.</param>
public sealed record AlertDelivery(IReadOnlyList<IReadOnlyDictionary<string, string>> Fired, IReadOnlyList<AlertCount> Counts)
{
    /// <summary>The alerts that have no notification.</summary>
    public IReadOnlyList<string> Lost => [.. Fired.Where(alert => Notifications(alert) == 0).Select(Name)];

    /// <summary>The alerts that have more than one notification.</summary>
    public IReadOnlyList<string> Repeated => [.. Fired.Where(alert => Notifications(alert) > 1).Select(Name)];

    /// <summary>Returns a summary such as <c>alerts fired: 24, notifications: 24, lost: 0, repeated: 0</c>.</summary>
    public override string ToString() =>
        $"alerts fired: {Fired.Count}, notifications: {Fired.Sum(Notifications)}, lost: {Lost.Count}, repeated: {Repeated.Count}";

    /// <summary>
    /// Counts the "firing" notifications for an alert. Extra labels are ignored, because Prometheus adds its external labels when it sends
    /// an alert.
    /// </summary>
    private int Notifications(IReadOnlyDictionary<string, string> alert) =>
        Counts
            .Where(count => count.Status == "firing" && alert.All(label => count.Labels.GetValueOrDefault(label.Key) == label.Value))
            .Sum(count => count.Notifications);

    private static string Name(IReadOnlyDictionary<string, string> alert)
    {
        var labels = alert.OrderBy(label => label.Key, StringComparer.Ordinal).Select(label => $"{label.Key}=\"{label.Value}\"");
        return $"{{{string.Join(", ", labels)}}}";
    }
}
