using Amounts = System.Collections.Generic.IEnumerable<System.Collections.Generic.KeyValuePair<string, k8s.Models.ResourceQuantity>>;

namespace GitOpsOperator.Reconcile.Preflight.Restarts;

/// <summary>The minimum resources of each container in a trial pod.</summary>
/// <param name="TestMemoryLimit">The limit for promtool and amtool, which load the whole configuration.</param>
internal sealed record TrialResources(string CpuRequest, string MemoryRequest, string MemoryLimit, string TestMemoryLimit)
{
    /// <summary>The second size is for a LimitRange that sets a minimum, or a maximum ratio of limits to requests.</summary>
    private static readonly ImmutableArray<TrialResources> Sizes =
    [
        new("10m", "16Mi", "128Mi", "512Mi"),
        new(CpuLimit, "256Mi", "256Mi", "256Mi"),
    ];

    /// <summary>Fits a quota whose CPU and memory are used up. It tests the images, but not whether the new pod fits a node.</summary>
    public static readonly TrialResources None = new("0", "0", "0", "0");

    private const string CpuLimit = "250m";
    private const decimal Mebibyte = 1 << 20;

    /// <summary>Lists the sizes in the order of preference.</summary>
    public static ImmutableArray<TrialResources> ListSizes(PodReplacement replacement) =>
        replacement.IsLastServing ? Sizes : [.. Sizes, None];

    /// <summary>
    /// Requests only the resources that the replacement needs beyond those that the current pod releases. If the trial fits the node and
    /// the quota, so does the replacement.
    /// </summary>
    /// <param name="releasedPodSpec">The current pod, or null to request the resources of the whole replacement.</param>
    public void ApplyTo(V1PodSpec trialPodSpec, V1PodSpec newPodSpec, V1PodSpec? releasedPodSpec)
    {
        SetMinimumResources(trialPodSpec);
        if (this != None)
        {
            RaiseToCoverIncrease(trialPodSpec.Containers[0].Resources, newPodSpec, releasedPodSpec);
        }
    }

    private void SetMinimumResources(V1PodSpec trialPodSpec)
    {
        foreach (var container in trialPodSpec.Containers)
        {
            var isTest = container.Name.StartsWith(TrialPod.TestPrefix, StringComparison.Ordinal);
            var memoryLimit = isTest ? TestMemoryLimit : MemoryLimit;
            container.Resources = new()
            {
                Requests = CreateAmounts(CpuRequest, MemoryRequest),
                Limits = CreateAmounts(this == None ? CpuRequest : CpuLimit, memoryLimit),
            };
        }
    }

    private static void RaiseToCoverIncrease(V1ResourceRequirements serverResources, V1PodSpec newPodSpec, V1PodSpec? releasedPodSpec)
    {
        foreach (var (resourceName, _) in ListAllContainers(newPodSpec).SelectMany(ListRequests))
        {
            var requestIncrease = ComputeIncrease(newPodSpec, releasedPodSpec, container =>
                GetAmount(ListRequests(container), resourceName)
            );
            var limitIncrease = ComputeIncrease(newPodSpec, releasedPodSpec, container => GetAmount(ListLimits(container), resourceName));
            RaiseToMinimum(serverResources.Requests, resourceName, requestIncrease);
            RaiseToMinimum(serverResources.Limits, resourceName, Math.Max(requestIncrease, limitIncrease));
        }
    }

    private static decimal ComputeIncrease(V1PodSpec newPodSpec, V1PodSpec? releasedPodSpec, Func<V1Container, decimal> getAmount)
    {
        // A container that a webhook has injected into the current pod is also injected into its replacement.
        var newContainerNames = ListAllContainers(newPodSpec).Select(container => container.Name).ToHashSet();
        var releasedAmount = ComputePodTotal(releasedPodSpec, container =>
            newContainerNames.Contains(container.Name) ? getAmount(container) : 0
        );
        return ComputePodTotal(newPodSpec, getAmount) - releasedAmount;
    }

    private static IEnumerable<V1Container> ListAllContainers(V1PodSpec podSpec) => podSpec.Containers.Concat(podSpec.InitContainers ?? []);

    /// <summary>Init containers run one at a time, except for native sidecars, which keep running.</summary>
    private static decimal ComputePodTotal(V1PodSpec? podSpec, Func<V1Container, decimal> getAmount)
    {
        var initContainers = podSpec?.InitContainers ?? [];
        var sidecarTotal = initContainers.Where(container => container.RestartPolicy == "Always").Sum(getAmount);
        var initAmounts = initContainers.Where(container => container.RestartPolicy != "Always").Select(getAmount);
        var mainContainerTotal = (podSpec?.Containers ?? []).Sum(getAmount);
        return sidecarTotal + initAmounts.Append(mainContainerTotal).Max();
    }

    private static Dictionary<string, ResourceQuantity> CreateAmounts(string cpu, string memory) =>
        new() { ["cpu"] = new(cpu), ["memory"] = new(memory) };

    private static Amounts ListLimits(V1Container container) => container.Resources?.Limits?.AsEnumerable() ?? [];

    /// <summary>A request defaults to the limit.</summary>
    private static Amounts ListRequests(V1Container container) =>
        (container.Resources?.Requests?.AsEnumerable() ?? []).UnionBy(ListLimits(container), amount => amount.Key);

    private static decimal GetAmount(Amounts amounts, string resourceName) =>
        amounts.Where(amount => amount.Key == resourceName).Sum(amount => amount.Value.ToDecimal());

    private static void RaiseToMinimum(IDictionary<string, ResourceQuantity> amounts, string resourceName, decimal minimum)
    {
        if (GetAmount(amounts, resourceName) >= minimum)
        {
            return;
        }

        var isWholeMebibytes = minimum % Mebibyte == 0;
        var quantity = isWholeMebibytes
            ? FormattableString.Invariant($"{minimum / Mebibyte:0}Mi")
            : minimum.ToString(CultureInfo.InvariantCulture);
        amounts[resourceName] = new(quantity);
    }
}
