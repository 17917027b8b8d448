using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Operator.ChangeControl;

/// <summary>
/// Limits how many clusters undergo a disruptive change at the same time. A cluster acquires a slot before its first disruptive step and
/// releases the slot when the change finishes or is blocked. Waiting clusters receive slots in order of arrival.
/// </summary>
/// <remarks>
/// Repairs of degraded clusters use a second pool with the same number of slots, so a repair never waits for a planned change.
/// </remarks>
/// <param name="changes">The signal to notify when a slot is released.</param>
internal sealed class DisruptionLimiter(int limit, ChangeSignal changes, TimeProvider time)
{
    /// <summary>
    /// A cluster loses its slot if it completes no step within this time. After losing the slot, the cluster can request a new one.
    /// </summary>
    public static readonly TimeSpan SlotTimeout = TimeSpan.FromMinutes(15);

    /// <summary>A waiting cluster is removed from the queue if it does not request a slot again within this time.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<ClusterKey, Slot> _holders = [];
    private readonly Dictionary<ClusterKey, Waiter> _waiters = [];

    /// <summary>
    /// Returns true if the cluster holds a slot for a planned change. A slot for a repair does not count. Otherwise, a repair would let a
    /// planned change bypass the maintenance window.
    /// </summary>
    public bool IsChanging(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _holders.TryGetValue(cluster, out var slot) && !slot.IsUrgent && time.GetElapsedTime(slot.RenewedAt) < SlotTimeout;
        }
    }

    /// <param name="isUrgent">True if the step repairs a degraded cluster.</param>
    /// <returns>Null if the cluster now holds a slot. Otherwise, the reason why it must wait.</returns>
    public string? AcquireOrExplainWait(ClusterKey cluster, bool isUrgent)
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            RemoveExpiredEntries(now);

            var heldSlot = _holders.GetValueOrDefault(cluster);
            var isRepairComplete = heldSlot is { IsUrgent: true } && !isUrgent;
            if (isRepairComplete)
            {
                // The cluster must queue for a slot in the pool for planned changes.
                _holders.Remove(cluster);
            }
            else if (heldSlot is not null)
            {
                return null;
            }

            var waitingSince = _waiters.GetValueOrDefault(cluster)?.Since ?? now;
            _waiters[cluster] = new(waitingSince, now, isUrgent);
            var competingHolders = _holders.Where(entry => entry.Value.IsUrgent == isUrgent).Select(entry => entry.Key).Order().ToList();
            var freeSlotCount = limit - competingHolders.Count;
            if (GetQueuePosition(cluster, isUrgent) < freeSlotCount)
            {
                _waiters.Remove(cluster);
                _holders[cluster] = new(now, isUrgent);
                return null;
            }

            return DescribeWait([.. competingHolders.Where(holder => holder.Namespace == cluster.Namespace)], isUrgent);
        }
    }

    /// <param name="competingHolders">Only clusters of the same namespace, because a tenant can read the message.</param>
    private string DescribeWait(List<ClusterKey> competingHolders, bool isUrgent)
    {
        var verb = isUrgent ? "repaired" : "changed";
        var holdersSuffix = competingHolders.Count > 0 ? $" (in progress: {string.Join(", ", competingHolders)})" : "";
        return $"its turn: only {Plural.Format(limit, "cluster")} can be {verb} at a time{holdersSuffix}";
    }

    public void Renew(ClusterKey cluster)
    {
        lock (_lock)
        {
            if (_holders.TryGetValue(cluster, out var slot))
            {
                _holders[cluster] = slot with { RenewedAt = time.GetTimestamp() };
            }
        }
    }

    public void Release(ClusterKey cluster)
    {
        bool wasHolding;
        bool wasWaiting;
        lock (_lock)
        {
            wasHolding = _holders.Remove(cluster);
            wasWaiting = _waiters.Remove(cluster);
        }

        if (wasHolding || wasWaiting)
        {
            changes.Notify();
        }
    }

    private void RemoveExpiredEntries(long now)
    {
        foreach (var holder in _holders.Where(entry => time.GetElapsedTime(entry.Value.RenewedAt, now) >= SlotTimeout).ToList())
        {
            _holders.Remove(holder.Key);
        }

        foreach (var waiter in _waiters.Where(entry => time.GetElapsedTime(entry.Value.RequestedAt, now) >= WaitTimeout).ToList())
        {
            _waiters.Remove(waiter.Key);
        }
    }

    private int GetQueuePosition(ClusterKey cluster, bool isUrgent) =>
        _waiters
            .Where(waiter => waiter.Value.IsUrgent == isUrgent)
            .OrderBy(waiter => waiter.Value.Since)
            .ThenBy(waiter => waiter.Key)
            .TakeWhile(waiter => waiter.Key != cluster)
            .Count();

    private sealed record Slot(long RenewedAt, bool IsUrgent);

    private sealed record Waiter(long Since, long RequestedAt, bool IsUrgent);
}
