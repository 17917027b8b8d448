using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>Adjusts a trial pod so that the scheduler treats it like the replacement after the current pod has stopped.</summary>
internal static class TrialPlacement
{
    private const decimal Mebibyte = 1 << 20;

    public static void IgnoreCurrentPod(V1PodSpec trial, string podName)
    {
        var terms = trial.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];
        foreach (var selector in terms.Select(term => term.LabelSelector).OfType<V1LabelSelector>())
        {
            var isOtherPod = new V1LabelSelectorRequirement
            {
                Key = "statefulset.kubernetes.io/pod-name",
                OperatorProperty = "NotIn",
                Values = [podName],
            };
            selector.MatchExpressions = [.. selector.MatchExpressions ?? [], isOtherPod];
        }

        // The constraints still require their node label.
        foreach (var constraint in trial.TopologySpreadConstraints ?? [])
        {
            constraint.MaxSkew = short.MaxValue;
        }
    }

    public static V1NodeSelector SelectNode(string name)
    {
        var hasName = new V1NodeSelectorRequirement
        {
            Key = "metadata.name",
            OperatorProperty = "In",
            Values = [name],
        };
        return new() { NodeSelectorTerms = [new() { MatchFields = [hasName] }] };
    }

    /// <summary>The terms of a selector are alternatives, so each existing term is combined with each new term.</summary>
    public static void RestrictToNodes(V1PodSpec trial, V1NodeSelector nodes)
    {
        trial.Affinity ??= new();
        var affinity = trial.Affinity.NodeAffinity ??= new();
        var terms =
            from existing in affinity.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms ?? [new()]
            from added in nodes.NodeSelectorTerms
            select new V1NodeSelectorTerm
            {
                MatchExpressions = [.. existing.MatchExpressions ?? [], .. added.MatchExpressions ?? []],
                MatchFields = [.. existing.MatchFields ?? [], .. added.MatchFields ?? []],
            };
        affinity.RequiredDuringSchedulingIgnoredDuringExecution = new() { NodeSelectorTerms = [.. terms] };
    }

    /// <summary>
    /// Requests only the resources that the replacement needs beyond those that the current pod releases. If the trial fits the node and
    /// the quota, so does the replacement.
    /// </summary>
    /// <param name="released">The current pod, or null if the trial runs on another node.</param>
    public static void RequestIncrease(V1PodSpec trial, V1PodSpec next, V1PodSpec? released)
    {
        foreach (var container in trial.Containers)
        {
            var memoryLimit = container.Name.StartsWith(TrialPod.TestPrefix, StringComparison.Ordinal) ? 512 : 64;
            container.Resources = new() { Requests = CreateAmounts("10m", 16), Limits = CreateAmounts("200m", memoryLimit) };
        }

        var resources = trial.Containers[0].Resources;
        RaiseTo(resources.Requests, Subtract(ListRequests));
        RaiseTo(resources.Limits, Subtract(ListLimits));
        RaiseTo(resources.Limits, resources.Requests.Select(request => KeyValuePair.Create(request.Key, request.Value.ToDecimal())));

        // A container that a webhook has injected is also injected into the trial.
        IEnumerable<KeyValuePair<string, decimal>> Subtract(Func<V1Container, IEnumerable<KeyValuePair<string, ResourceQuantity>>> list)
        {
            var stopping = (released?.Containers ?? []).IntersectBy(next.Containers.Select(item => item.Name), item => item.Name);
            var added = next.Containers.SelectMany(list).Select(entry => (entry.Key, Amount: entry.Value.ToDecimal()));
            var freed = stopping.SelectMany(list).Select(entry => (entry.Key, Amount: -entry.Value.ToDecimal()));
            return added.Concat(freed).AggregateBy(entry => entry.Key, 0m, (sum, entry) => sum + entry.Amount);
        }
    }

    private static Dictionary<string, ResourceQuantity> CreateAmounts(string cpu, int mebibytes) =>
        new() { ["cpu"] = new(cpu), ["memory"] = ToQuantity(mebibytes * Mebibyte) };

    private static IEnumerable<KeyValuePair<string, ResourceQuantity>> ListLimits(V1Container container) =>
        container.Resources?.Limits?.AsEnumerable() ?? [];

    /// <summary>A request defaults to the limit.</summary>
    private static IEnumerable<KeyValuePair<string, ResourceQuantity>> ListRequests(V1Container container) =>
        (container.Resources?.Requests?.AsEnumerable() ?? []).UnionBy(ListLimits(container), entry => entry.Key);

    private static void RaiseTo(IDictionary<string, ResourceQuantity> amounts, IEnumerable<KeyValuePair<string, decimal>> minimums)
    {
        foreach (var (resource, minimum) in minimums)
        {
            if (minimum > (amounts.TryGetValue(resource, out var amount) ? amount.ToDecimal() : 0))
            {
                amounts[resource] = ToQuantity(minimum);
            }
        }
    }

    private static ResourceQuantity ToQuantity(decimal amount) =>
        new(
            amount % Mebibyte == 0 ? FormattableString.Invariant($"{amount / Mebibyte:0}Mi") : amount.ToString(CultureInfo.InvariantCulture)
        );
}
