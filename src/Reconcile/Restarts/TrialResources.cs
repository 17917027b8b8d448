using k8s.Models;
using Amounts = System.Collections.Generic.IEnumerable<System.Collections.Generic.KeyValuePair<string, k8s.Models.ResourceQuantity>>;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>The minimum resources of each container in a trial pod.</summary>
/// <param name="TestMemoryLimit">The limit for promtool and amtool, which load the whole configuration.</param>
internal sealed record TrialResources(string CpuRequest, string MemoryRequest, string MemoryLimit, string TestMemoryLimit)
{
    /// <summary>The second size is for a LimitRange that sets a minimum, or a maximum ratio of limits to requests.</summary>
    public static readonly ImmutableArray<TrialResources> Sizes =
    [
        new("10m", "16Mi", "128Mi", "512Mi"),
        new(CpuLimit, "256Mi", "256Mi", "256Mi"),
    ];

    private const string CpuLimit = "250m";
    private const decimal Mebibyte = 1 << 20;

    /// <summary>
    /// Requests only the resources that the replacement needs beyond those that the current pod releases. If the trial fits the node and
    /// the quota, so does the replacement.
    /// </summary>
    /// <param name="released">The current pod, or null to request the resources of the whole replacement.</param>
    public void ApplyTo(V1PodSpec trial, V1PodSpec next, V1PodSpec? released)
    {
        foreach (var container in trial.Containers)
        {
            var isTest = container.Name.StartsWith(TrialPod.TestPrefix, StringComparison.Ordinal);
            container.Resources = new()
            {
                Requests = CreateAmounts(CpuRequest, MemoryRequest),
                Limits = CreateAmounts(CpuLimit, isTest ? TestMemoryLimit : MemoryLimit),
            };
        }

        // A container that a webhook has injected into the current pod is also injected into its replacement.
        var names = next.Containers.Concat(next.InitContainers ?? []).Select(container => container.Name).ToHashSet();
        var server = trial.Containers[0].Resources;
        foreach (var resource in next.Containers.Concat(next.InitContainers ?? []).SelectMany(ListRequests).Select(entry => entry.Key))
        {
            var request = ComputeIncrease(container => GetAmount(ListRequests(container), resource));
            var limit = ComputeIncrease(container => GetAmount(ListLimits(container), resource));
            RaiseTo(server.Requests, resource, request);
            RaiseTo(server.Limits, resource, Math.Max(request, limit));
        }

        decimal ComputeIncrease(Func<V1Container, decimal> getAmount) =>
            ComputeTotal(next, getAmount) - ComputeTotal(released, container => names.Contains(container.Name) ? getAmount(container) : 0);
    }

    /// <summary>Init containers run one at a time, except for native sidecars, which keep running.</summary>
    private static decimal ComputeTotal(V1PodSpec? pod, Func<V1Container, decimal> getAmount)
    {
        var bySidecar = (pod?.InitContainers ?? []).ToLookup(container => container.RestartPolicy == "Always", getAmount);
        return bySidecar[true].Sum() + bySidecar[false].Append((pod?.Containers ?? []).Sum(getAmount)).Max();
    }

    private static Dictionary<string, ResourceQuantity> CreateAmounts(string cpu, string memory) =>
        new() { ["cpu"] = new(cpu), ["memory"] = new(memory) };

    private static Amounts ListLimits(V1Container container) => container.Resources?.Limits?.AsEnumerable() ?? [];

    /// <summary>A request defaults to the limit.</summary>
    private static Amounts ListRequests(V1Container container) =>
        (container.Resources?.Requests?.AsEnumerable() ?? []).UnionBy(ListLimits(container), entry => entry.Key);

    private static decimal GetAmount(Amounts amounts, string resource) =>
        amounts.Where(entry => entry.Key == resource).Sum(entry => entry.Value.ToDecimal());

    private static void RaiseTo(IDictionary<string, ResourceQuantity> amounts, string resource, decimal minimum)
    {
        if (minimum > GetAmount(amounts, resource))
        {
            amounts[resource] = new(
                minimum % Mebibyte == 0
                    ? FormattableString.Invariant($"{minimum / Mebibyte:0}Mi")
                    : minimum.ToString(CultureInfo.InvariantCulture)
            );
        }
    }
}
