using Amounts = System.Collections.Generic.IDictionary<string, k8s.Models.ResourceQuantity>;

namespace GitOpsOperator.Reconcile.Preflight.Quotas;

/// <summary>Reads a LimitRange with the defaults that the API server derives from its other fields, which a manifest lacks.</summary>
internal static class LimitRanges
{
    public static V1ResourceRequirements AddDefaults(V1ResourceRequirements? stated, IEnumerable<V1LimitRange> ranges)
    {
        var limits = ranges.SelectMany(ListLimits).Where(limit => limit.Type == "Container").ToList();
        return new()
        {
            Limits = Merge([stated?.Limits, .. limits.Select(GetDefaultLimits)]),
            Requests = Merge([stated?.Requests, stated?.Limits, .. limits.Select(GetDefaultRequests)]),
        };
    }

    public static bool AreEquivalent(V1LimitRange first, V1LimitRange second) =>
        ListValues(first).ToHashSet().SetEquals(ListValues(second));

    private static IEnumerable<(string Type, int Field, string Resource, decimal? Amount)> ListValues(V1LimitRange range) =>
        from limit in ListLimits(range)
        from amounts in new[]
        {
            limit.Min,
            limit.Max,
            limit.MaxLimitRequestRatio,
            GetDefaultLimits(limit),
            GetDefaultRequests(limit),
        }.Index()
        from amount in Merge([amounts.Item])
        select (limit.Type, amounts.Index, amount.Key, amount.Value?.ToDecimal());

    public static IEnumerable<V1LimitRangeItem> ListLimits(V1LimitRange range) => range.Spec?.Limits?.OfType<V1LimitRangeItem>() ?? [];

    private static Dictionary<string, ResourceQuantity> GetDefaultLimits(V1LimitRangeItem limit) =>
        Merge([limit.DefaultProperty, limit.Max]);

    private static Dictionary<string, ResourceQuantity> GetDefaultRequests(V1LimitRangeItem limit) =>
        Merge([limit.DefaultRequest, GetDefaultLimits(limit), limit.Min]);

    /// <summary>The first amount of each resource wins.</summary>
    private static Dictionary<string, ResourceQuantity> Merge(IEnumerable<Amounts?> sources) =>
        sources.SelectMany(amounts => amounts?.AsEnumerable() ?? []).DistinctBy(amount => amount.Key).ToDictionary();
}
