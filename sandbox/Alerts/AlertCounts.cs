namespace GitOpsOperator.Sandbox.Alerts;

/// <summary>Counts the notifications that have arrived since the receiver started.</summary>
internal sealed class AlertCounts
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Receiver, string Status, string Fingerprint), AlertCount> _counts = [];

    public IReadOnlyList<AlertCount> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _counts.Values];
            }
        }
    }

    public void Add(IReadOnlyList<AlertCount> alerts)
    {
        lock (_lock)
        {
            foreach (var alert in alerts)
            {
                var key = (alert.Receiver, alert.Status, alert.Fingerprint);
                IReadOnlyList<AlertArrival> arrivals = [.. _counts.GetValueOrDefault(key)?.Arrivals ?? [], .. alert.Arrivals];
                _counts[key] = alert with { Notifications = arrivals.Count, Arrivals = arrivals };
            }
        }
    }
}
