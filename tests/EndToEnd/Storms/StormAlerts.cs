using System.Globalization;
using GitOpsOperator.Sandbox.Alerts;

namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>
/// The alerts of a storm, compared with what the receiver got. The clock says which alerts are due, not Prometheus, so an alert whose rule
/// was missing is lost, too.
/// </summary>
/// <param name="silences">When an Alertmanager was stopped or cut off.</param>
internal sealed class StormAlerts(
    DateTimeOffset from,
    DateTimeOffset to,
    IReadOnlyList<AlertCount> received,
    IReadOnlyList<(DateTimeOffset From, DateTimeOffset To)> silences
)
{
    public const string Name = "Tick";

    /// <summary>An alert that takes longer is lost: a real one might have ended. Prometheus sends each again after a minute.</summary>
    /// <remarks>The test cannot detect delivery gaps that are shorter than this limit.</remarks>
    public static readonly TimeSpan Delivery = TimeSpan.FromMinutes(3);

    /// <summary>How long a repetition may follow its cause: Prometheus sends again (60 s), the last replica waits for two (30 s).</summary>
    public static readonly TimeSpan Repetition = TimeSpan.FromMinutes(2);

    private const int TickSeconds = 10;

    /// <summary>How long a replica may take to hear of a notification; as <c>clusterPeerTimeout</c>.</summary>
    private static readonly TimeSpan Gossip = TimeSpan.FromSeconds(15);

    /// <summary>How long replicas may take to find each other again.</summary>
    private static readonly TimeSpan Rejoining = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Every ten seconds a condition begins that lasts a minute. Its alert never ends, also not by a restart of Prometheus: Alertmanager
    /// may repeat an alert that ends while a replica waits for the others.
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

    /// <summary>Alerts that arrived more than once, and no silent Alertmanager explains it.</summary>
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
                    .Where(count => count is { Status: "firing", Receiver: StormDocuments.Pager })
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
        $"due at {alert.At:HH:mm:ss}, sent: [{string.Join(", ", alert.Arrivals.Select(one => $"{one.At:HH:mm:ss.f} by {one.Sender}"))}]";

    /// <summary>
    /// A repetition is Alertmanager's own if a silent replica could not hear of the first notification, and it follows soon after that
    /// silence. An alert that was sent before the silence is known to all, so repeating it is never excused.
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
