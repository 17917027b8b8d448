using Amounts = System.Collections.Generic.IEnumerable<System.Collections.Generic.KeyValuePair<string, decimal>>;

namespace GitOpsOperator.Reconcile.Preflight.Quotas;

/// <summary>Computes the totals that the scheduler and quotas charge for a pod, in base units such as cores and bytes.</summary>
internal static class PodResources
{
    /// <summary>A first limit below 16Mi counts as a mistyped unit.</summary>
    private const decimal MinFirstLimit = 16 << 20;

    internal static Dictionary<string, decimal> SumRequests(V1PodSpec pod)
    {
        var containers = SumContainers(pod, resources => Prefer(Read(resources?.Requests), Read(resources?.Limits)));

        // A pod-level request defaults to the containers' requests, and only without those to the pod-level limit.
        return Add(Prefer(Read(pod.Resources?.Requests), containers, Read(pod.Resources?.Limits)), Read(pod.Overhead));
    }

    internal static Dictionary<string, decimal> SumLimits(V1PodSpec pod)
    {
        var limits = Prefer(Read(pod.Resources?.Limits), SumContainers(pod, resources => Read(resources?.Limits)));

        // Overhead does not limit a resource that has no limit.
        return Add(limits, Read(pod.Overhead).Where(amount => limits.GetValueOrDefault(amount.Key) > 0));
    }

    /// <summary>Init containers run one at a time, next to the native sidecars that have started before them.</summary>
    private static Dictionary<string, decimal> SumContainers(V1PodSpec pod, Func<V1ResourceRequirements?, Amounts> read)
    {
        Dictionary<string, decimal> sidecars = [];
        List<Amounts> stages = [];
        foreach (var container in pod.InitContainers ?? [])
        {
            var running = Add(sidecars, read(container.Resources));
            stages.Add(running);
            if (container.RestartPolicy == "Always")
            {
                sidecars = running;
            }
        }

        stages.Add(Add(sidecars, (pod.Containers ?? []).SelectMany(container => read(container.Resources))));
        return Combine(stages, Enumerable.Max);
    }

    internal static Amounts Read(IDictionary<string, ResourceQuantity>? quantities) =>
        quantities?.Select(quantity => KeyValuePair.Create(quantity.Key, quantity.Value.ToDecimal())) ?? [];

    private static Dictionary<string, decimal> Add(params Amounts[] sources) => Combine(sources, Enumerable.Sum);

    /// <summary>Reads each resource from the first source that has it.</summary>
    private static Dictionary<string, decimal> Prefer(params Amounts[] sources) => Combine(sources, Enumerable.First);

    private static Dictionary<string, decimal> Combine(IEnumerable<Amounts> sources, Func<IEnumerable<decimal>, decimal> combine) =>
        sources
            .SelectMany(amounts => amounts)
            .GroupBy(amount => amount.Key, amount => amount.Value)
            .ToDictionary(resource => resource.Key, resource => combine(resource));

    /// <summary>Finds the memory limits that fall to less than a tenth, which usually means that their unit is mistyped.</summary>
    public static IEnumerable<string> ListSlashedMemoryLimits(V1PodSpec? current, V1PodSpec next) =>
        from oldContainer in current?.Containers ?? []
        join container in next.Containers on oldContainer.Name equals container.Name
        let limit = ReadMemoryLimit(container)
        let oldLimit = ReadMemoryLimit(oldContainer)
        where limit > 0 && (oldLimit > 0 ? limit * 10 < oldLimit : limit < MinFirstLimit)
        select $"the memory limit of container {container.Name} falls sharply, so it may be OOMKilled. Check the unit";

    private static decimal ReadMemoryLimit(V1Container container) =>
        Read(container.Resources?.Limits).Where(limit => limit.Key == "memory").Sum(limit => limit.Value);
}
