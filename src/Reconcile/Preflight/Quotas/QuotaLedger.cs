using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Preflight.Admission;

namespace GitOpsOperator.Reconcile.Preflight.Quotas;

/// <summary>Records the objects that a change adds and removes, in order, and compares their peak usage with the quotas.</summary>
internal sealed class QuotaLedger(ImmutableArray<FreedQuota> freedByOthers)
{
    private readonly List<Entry> _entries = [];

    public bool IsEmpty => _entries.Count == 0;

    public bool RaisesUsage =>
        _entries.Exists(entry =>
            entry.Charge?.Usage.Any(amount => amount.Value > (entry.Refund?.Usage.GetValueOrDefault(amount.Key) ?? 0)) == true
        );

    /// <param name="before">The object that is updated or deleted, or null.</param>
    /// <param name="after">The object that is created or results from the update, or null.</param>
    /// <param name="reportedUsage">Amounts of <paramref name="after"/> that the API server has stated, which replace the estimate.</param>
    public void Record(
        ObjectWrite cause,
        IKubernetesObject<V1ObjectMeta>? before,
        IKubernetesObject<V1ObjectMeta>? after,
        IReadOnlyDictionary<string, decimal>? reportedUsage = null
    )
    {
        var charge = after is null ? null : new Charge(after, QuotaUsage.Measure(after));
        foreach (var (resource, amount) in reportedUsage ?? ImmutableDictionary<string, decimal>.Empty)
        {
            charge?.Usage[resource] = amount;
        }

        var refund = before is null ? null : FindCharge(before) ?? new(before, QuotaUsage.Measure(before));
        _entries.Add(new(cause, refund, charge));
    }

    /// <param name="liveObjects">Stand in for the usage of a resource that Kubernetes has not counted yet.</param>
    /// <param name="isIgnored">Selects the writes that do not count.</param>
    public List<QuotaPeak> ListPeaks(
        IEnumerable<V1ResourceQuota> quotas,
        IEnumerable<IKubernetesObject<V1ObjectMeta>> liveObjects,
        Predicate<ObjectWrite> isIgnored
    ) =>
        [
            .. from quota in quotas
            from resource in quota.Spec.Hard.Keys.Order(StringComparer.Ordinal)
            let peak = FindPeak(quota, resource, liveObjects, _entries.Where(entry => !isIgnored(entry.Cause)))
            where peak is not null
            select peak,
        ];

    private Charge? FindCharge(IKubernetesObject<V1ObjectMeta> item) =>
        _entries.Find(entry => ReferenceEquals(entry.Charge?.Item, item))?.Charge;

    /// <summary>The API server compares the usage with a quota only for a write that raises the usage.</summary>
    private QuotaPeak? FindPeak(
        V1ResourceQuota quota,
        string resource,
        IEnumerable<IKubernetesObject<V1ObjectMeta>> liveObjects,
        IEnumerable<Entry> entries
    )
    {
        decimal GetAmount(Charge? charge) =>
            charge is not null && QuotaUsage.IsInScope(quota, charge.Item) ? charge.Usage.GetValueOrDefault(resource) : 0;

        var increases = new List<(ObjectWrite Cause, decimal Total)>();
        var total = 0m;
        foreach (var entry in entries)
        {
            var difference = GetAmount(entry.Charge) - GetAmount(entry.Refund);
            total += difference;
            if (difference > 0)
            {
                increases.Add((entry.Cause, total));
            }
        }

        if (increases.Count == 0 && total == 0)
        {
            return null;
        }

        var used =
            quota.Status?.Used?.TryGetValue(resource, out var amount) == true
                ? amount.ToDecimal()
                : liveObjects.Sum(item => GetAmount(new(item, QuotaUsage.Measure(item))));
        var freed = freedByOthers.Where(part => (part.Quota, part.Resource) == (quota.Name(), resource)).Sum(part => part.Amount);
        var available = quota.Spec.Hard[resource].ToDecimal() - used + freed;
        var needed = increases.Count == 0 ? Math.Min(total, available) : increases.Max(increase => increase.Total);
        return new(
            new(quota.Name(), resource, needed, available) { Lasting = total },
            Causes: [.. increases.Select(increase => increase.Cause)],
            StopsPod: increases.Exists(increase => increase.Cause is ObjectWrite.Restart && increase.Total > available)
        );
    }

    private sealed record Charge(IKubernetesObject<V1ObjectMeta> Item, Dictionary<string, decimal> Usage);

    private sealed record Entry(ObjectWrite Cause, Charge? Refund, Charge? Charge);
}

/// <param name="Causes">The writes that raise the usage.</param>
/// <param name="StopsPod">True if a restarted pod could not return.</param>
internal sealed record QuotaPeak(QuotaDemand Demand, List<ObjectWrite> Causes, bool StopsPod);
