using GitOpsOperator.Reconcile.Preflight.Quotas;

namespace GitOpsOperator.Reconcile.Preflight.Admission;

/// <summary>
/// Detects pods that would not fit the current nodes even if the nodes were empty. It tests only necessary conditions, so the scheduler can
/// still reject pods that get no warning.
/// </summary>
internal static class NodeFit
{
    /// <param name="pods">All pods of one cluster after a change.</param>
    /// <returns>A sentence without a period, or null.</returns>
    internal static string? FindWarning(IReadOnlyList<V1Pod> pods, IReadOnlyList<V1Node> nodes)
    {
        // A virtual cluster can hide its nodes.
        if (nodes.Count == 0)
        {
            return null;
        }

        var placements = pods.Select(pod => Schedule(pod, nodes)).ToList();
        var causes = placements.Select(placement => placement.Problem).Concat(CheckAntiAffinity(placements)).Concat(CheckSize(placements));
        return causes.OfType<string>().Select(cause => $"the current nodes cannot run all pods: {cause}").FirstOrDefault();
    }

    private static Placement Schedule(V1Pod pod, IReadOnlyList<V1Node> nodes)
    {
        var requests = PodResources.SumRequests(pod.Spec);
        var selected = nodes.Where(node => SelectsNode(pod.Spec, node)).ToList();
        var tolerated = selected.FindAll(node => FindUntoleratedTaint(pod.Spec, node) is null);
        var largeEnough = tolerated.FindAll(node => FindShortResource(requests, node) is null);
        var problem = (selected, tolerated, largeEnough) switch
        {
            ([], _, _) => "no node matches the nodeSelector and the required node affinity",
            (_, [], _) => $"each matching node has an untolerated taint, such as {FindUntoleratedTaint(pod.Spec, selected[0])}",
            (_, _, []) => $"no suitable node has enough allocatable {FindShortResource(requests, tolerated[0])} for one pod",
            _ => null,
        };
        return new(pod, requests, largeEnough, problem);
    }

    /// <summary>Pods that have the same term and match it repel each other. A node without the topology label accepts them all.</summary>
    private static IEnumerable<string> CheckAntiAffinity(List<Placement> placements) =>
        from placement in placements
        from term in placement.Pod.Spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []
        where SelectsOwnPod(term, placement.Pod)
        let ownValues = string.Join(',', (term.MatchLabelKeys ?? []).Select(key => placement.Pod.GetLabel(key)))
        group placement by (term.TopologyKey, KubernetesJson.Serialize(term), ownValues) into rivals
        let needed = rivals.Distinct().Count()
        let domains = ListNodes(rivals).Select(node => node.GetLabel(rivals.Key.TopologyKey)).ToHashSet()
        where domains.Count < needed && !domains.Contains(null)
        select $"required anti-affinity needs {needed} values of {rivals.Key.TopologyKey}, but the suitable nodes have {domains.Count}";

    /// <summary>Counts how often the smallest request fits each node, because a pod cannot span nodes.</summary>
    private static IEnumerable<string> CheckSize(List<Placement> placements) =>
        from placement in placements
        from request in placement.Requests
        where request.Value > 0
        group placement by request.Key into users
        let smallest = users.Min(user => user.Requests[users.Key])
        let slots = ListNodes(users).Sum(node => Math.Floor(FindAllocatable(node, users.Key) / smallest ?? users.Count()))
        where slots < users.Count()
        select $"the suitable nodes have allocatable {users.Key} for only {slots} of {users.Count()} pods";

    private static IEnumerable<V1Node> ListNodes(IEnumerable<Placement> placements) =>
        placements.SelectMany(placement => placement.Nodes).DistinctBy(node => node.Name());

    private static string? FindShortResource(Dictionary<string, decimal> requests, V1Node node) =>
        requests.Keys.FirstOrDefault(resource => requests[resource] > FindAllocatable(node, resource));

    /// <summary>Returns null if the node has not reported its size.</summary>
    private static decimal? FindAllocatable(V1Node node, string resource) =>
        node.Status?.Allocatable?.Where(amount => amount.Key == resource).Sum(amount => amount.Value.ToDecimal());

    private static string? FindUntoleratedTaint(V1PodSpec pod, V1Node node) =>
        (node.Spec?.Taints ?? [])
            .Where(taint => taint.Effect is "NoSchedule" or "NoExecute")
            .FirstOrDefault(taint => !(pod.Tolerations ?? []).Any(toleration => Tolerates(toleration, taint)))
            ?.Key;

    private static bool Tolerates(V1Toleration toleration, V1Taint taint) =>
        (string.IsNullOrEmpty(toleration.Effect) || toleration.Effect == taint.Effect)
        && (string.IsNullOrEmpty(toleration.Key) || toleration.Key == taint.Key)
        && Matches(taint.Value ?? "", toleration.OperatorProperty, [toleration.Value ?? ""]);

    private static bool SelectsNode(V1PodSpec pod, V1Node node)
    {
        var terms = pod.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms;
        return HasLabels(node, pod.NodeSelector) && (terms is null || terms.Any(term => MatchesTerm(node, term)));
    }

    /// <summary>An empty term matches no node. The only field that a term can select is the node's name.</summary>
    private static bool MatchesTerm(V1Node node, V1NodeSelectorTerm term)
    {
        var labelRules = term.MatchExpressions ?? [];
        var fieldRules = term.MatchFields ?? [];
        return labelRules.Count + fieldRules.Count > 0
            && labelRules.All(rule => Matches(node.GetLabel(rule.Key), rule.OperatorProperty, rule.Values))
            && fieldRules.All(rule => Matches(node.Name(), rule.OperatorProperty, rule.Values));
    }

    /// <summary>The labels of the namespace are unknown, so only an empty namespace selector counts as a match.</summary>
    private static bool SelectsOwnPod(V1PodAffinityTerm term, V1Pod pod)
    {
        var coversNamespace =
            term is { Namespaces: null or [], NamespaceSelector: null }
            || term.NamespaceSelector is { MatchLabels: null or { Count: 0 }, MatchExpressions: null or [] }
            || term.Namespaces?.Contains(pod.Namespace()) == true;
        return coversNamespace
            && term is { MismatchLabelKeys: null or [], LabelSelector: { } selector }
            && HasLabels(pod, selector.MatchLabels)
            && (selector.MatchExpressions ?? []).All(rule => Matches(pod.GetLabel(rule.Key), rule.OperatorProperty, rule.Values));
    }

    private static bool HasLabels(IMetadata<V1ObjectMeta> item, IDictionary<string, string>? labels) =>
        labels?.All(label => item.GetLabel(label.Key) == label.Value) ?? true;

    private static bool Matches(string? value, string? comparison, IList<string>? operands)
    {
        var isListed = value is not null && operands?.Contains(value) == true;
        return comparison switch
        {
            "NotIn" => !isListed,
            "Exists" => value is not null,
            "DoesNotExist" => value is null,
            "Gt" => ParseNumber(value) > ParseNumber(operands?.FirstOrDefault()),
            "Lt" => ParseNumber(value) < ParseNumber(operands?.FirstOrDefault()),
            _ => isListed,
        };
    }

    private static long? ParseNumber(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <param name="Nodes">The nodes that could run the pod alone.</param>
    /// <param name="Problem">The reason why there is no such node.</param>
    private sealed record Placement(V1Pod Pod, Dictionary<string, decimal> Requests, List<V1Node> Nodes, string? Problem);
}
