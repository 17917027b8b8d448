using System.Globalization;
using GitOpsOperator.Sandbox.Alerts;

namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>
/// Compares the alerts that were due during a storm with the notifications that the receiver got. The expected alerts are calculated from
/// the clock instead of read from Prometheus. An alert therefore also counts as lost if its rule was missing.
/// </summary>
/// <param name="silences">The periods during which an Alertmanager replica was paused or partitioned.</param>
internal sealed class StormAlerts(
    DateTimeOffset from,
    DateTimeOffset to,
    IReadOnlyList<AlertCount> received,
    IReadOnlyList<(DateTimeOffset From, DateTimeOffset To)> silences
)
{
    public const string Name = "Tick";

    /// <summary>
    /// The delivery deadline. A later alert counts as lost, because a real alert might have resolved by then. Prometheus resends each alert
    /// once a minute.
    /// </summary>
    /// <remarks>The test cannot detect delivery gaps that are shorter than this limit.</remarks>
    public static readonly TimeSpan Delivery = TimeSpan.FromMinutes(3);

    /// <summary>
    /// The maximum delay between an outage and a duplicate that it causes. It covers the resend delay of Prometheus (60 s) and the time
    /// that the last replica waits for its two peers (30 s).
    /// </summary>
    public static readonly TimeSpan Repetition = TimeSpan.FromMinutes(2);

    private const int TickSeconds = 10;

    /// <summary>The time that a notification log entry may take to reach the other replicas. It equals <c>clusterPeerTimeout</c>.</summary>
    private static readonly TimeSpan Gossip = TimeSpan.FromSeconds(15);

    /// <summary>The time that replicas may take to reconnect after an outage.</summary>
    private static readonly TimeSpan Rejoining = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Rules that start a new alert every ten seconds, from a condition that lasts one minute. The alerts never resolve, even if Prometheus
    /// restarts. Otherwise, Alertmanager could send a duplicate for an alert that resolves while a replica waits for its peers.
    /// </summary>
    public static string Rules =>
        $$"""
                - record: storm:tick
                  expr: {{string.Join(" or ", Enumerable.Range(0, 60 / TickSeconds).Select(EarlierTick))}}
                - alert: {{Name}}
                  expr: last_over_time(storm:tick[1d])
                  labels: {namespace: default}
            """;

    public IReadOnlyList<string> Lost => [.. Due.Where(alert => alert.Arrivals.Count == 0 || alert.Delay > Delivery).Select(Describe)];

    /// <summary>The alerts that arrived more than once, excluding duplicates that an Alertmanager outage explains.</summary>
    public IReadOnlyList<string> Repeated => [.. Due.Where(alert => alert.Arrivals.Count > 1 && !IsByGossip(alert)).Select(Describe)];

    public IReadOnlyList<string> RepeatedByGossip =>
        [.. Due.Where(alert => alert.Arrivals.Count > 1 && IsByGossip(alert)).Select(Describe)];

    private IEnumerable<Alert> Due
    {
        get
        {
            for (var tick = (from.ToUnixTimeSeconds() / TickSeconds) + 1; tick * TickSeconds <= to.ToUnixTimeSeconds(); tick++)
            {
                var label = tick.ToString(CultureInfo.InvariantCulture);
                var arrivals = received
                    .Where(count => count is { Status: "firing", Receiver: StormManifests.Pager })
                    .Where(count => count.Labels.GetValueOrDefault("tick") == label)
                    .SelectMany(count => count.Arrivals);
                yield return new(DateTimeOffset.FromUnixTimeSeconds(tick * TickSeconds), [.. arrivals.OrderBy(arrival => arrival.At)]);
            }
        }
    }

    public override string ToString() =>
        $"alerts: {Due.Count()}, notifications: {Due.Sum(alert => alert.Arrivals.Count)}, lost: {Lost.Count}, repeated: {Repeated.Count}, "
        + $"first sent around a silent Alertmanager: {Due.Count(IsByGossip)}, of these repeated: {RepeatedByGossip.Count}, "
        + $"longest delay: {Due.Max(alert => alert.Delay)?.TotalSeconds:0} s";

    private static string EarlierTick(int back) => $"count_values(\"tick\", floor(vector(time() / {TickSeconds})) - {back})";

    private static string Describe(Alert alert) =>
        $"due at {alert.At:HH:mm:ss}, "
        + $"sent: [{string.Join(", ", alert.Arrivals.Select(arrival => $"{arrival.At:HH:mm:ss.f} by {arrival.Sender}"))}]";

    /// <summary>
    /// Returns true if an Alertmanager outage explains a duplicate. The unresponsive replica must have been unable to learn of the first
    /// notification, and the duplicate must arrive soon after the outage. All replicas know of notifications from before the outage, so
    /// those must never be repeated.
    /// </summary>
    private bool IsByGossip(Alert alert) =>
        alert.Arrivals.Count > 0
        && silences.Any(silence =>
            alert.Arrivals[0].At >= silence.From - Gossip
            && alert.Arrivals[0].At <= silence.To + Rejoining
            && alert.Arrivals[^1].At <= silence.To + Repetition
        );

    private sealed record Alert(DateTimeOffset At, IReadOnlyList<AlertArrival> Arrivals)
    {
        public TimeSpan? Delay => Arrivals.Count == 0 ? null : Arrivals[0].At - At;
    }
}
