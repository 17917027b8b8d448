using System.Globalization;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api.Disruptions;

/// <summary>The pod counts of a PodDisruptionBudget, calculated in the same way as in the Kubernetes disruption controller.</summary>
/// <param name="Error">The reason why the calculation failed, or null if it succeeded. A failure blocks all evictions.</param>
internal sealed record BudgetCount(long Expected, long Healthy, long Desired, string? Error = null)
{
    public long Allowed => Error is null && Expected > 0 ? Math.Max(0, Healthy - Desired) : 0;

    public static BudgetCount Of(JsonObject budget, Store store)
    {
        var @namespace = budget.Text("metadata", "namespace") ?? "";
        var selector = LabelSelector.From(budget.At("spec", "selector"));
        var pods = store.List(Kinds.Pod, @namespace).Objects.Where(pod => selector.Matches(pod.Labels)).ToList();
        var healthy = pods.Count(pod => !pod.IsDeleting && IsReady(pod.ToNode()));
        var maxUnavailable = budget.At("spec", "maxUnavailable");
        var least = budget.At("spec", "minAvailable");
        if (maxUnavailable is null && ParseInteger(least) is { } number)
        {
            return new(pods.Count, healthy, number);
        }

        // The expected count comes from the controllers' desired replicas, so a missing pod counts as unavailable.
        var scales = Scales(store, pods);
        if (pods.Find(pod => !pod.OwnerUids.Any(scales.ContainsKey)) is { } free)
        {
            return new(0, healthy, 0, $"found no controllers for pod \"{free.Name}\"");
        }

        var expected = pods.Select(pod => pod.OwnerUids.First(scales.ContainsKey)).Distinct().Sum(uid => scales[uid]);
        return new(
            expected,
            healthy,
            maxUnavailable is null ? Amount(least, expected) : Math.Max(0, expected - Amount(maxUnavailable, expected))
        );
    }

    public static bool IsReady(JsonObject pod) =>
        pod.Items("status", "conditions").Any(condition => condition.Text("type") == "Ready" && condition.Text("status") == "True");

    /// <summary>Returns the desired replica count of each controller that owns one of the pods, keyed by the controller's UID.</summary>
    private static Dictionary<string, long> Scales(Store store, IEnumerable<StoredObject> pods) =>
        pods.SelectMany(pod => pod.OwnerUids)
            .Distinct()
            .Select(store.Find)
            .OfType<StoredObject>()
            .Where(owner => Kinds.Scalable.Contains(owner.Kind))
            .ToDictionary(owner => owner.Uid, owner => owner.ToNode().Number("spec", "replicas") ?? 1);

    private static long? ParseInteger(JsonNode? value) =>
        long.TryParse(value?.ToString(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Resolves an integer or a percentage to a pod count. Percentages are rounded up.</summary>
    private static long Amount(JsonNode? value, long of) =>
        ParseInteger(value)
        ?? (
            int.TryParse(value?.ToString().TrimEnd('%'), NumberStyles.None, CultureInfo.InvariantCulture, out var percent)
                ? ((percent * of) + 99) / 100
                : of
        );
}
