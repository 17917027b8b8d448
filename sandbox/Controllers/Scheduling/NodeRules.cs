using System.Globalization;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Controllers.Scheduling;

/// <summary>Evaluates the scheduling rules that depend only on the node: taints, node selectors and node affinity.</summary>
internal static class NodeRules
{
    private static readonly V1Taint Cordoned = new() { Key = "node.kubernetes.io/unschedulable", Effect = "NoSchedule" };

    /// <summary>
    /// Returns the kube-scheduler message that explains why the pod cannot run on the node, or null if it can. See
    /// https://kubernetes.io/docs/concepts/scheduling-eviction/.
    /// </summary>
    public static string? Against(V1Pod pod, V1Node node)
    {
        if (node.Spec?.Unschedulable == true && !Tolerates(pod, Cordoned))
        {
            return "node(s) were unschedulable";
        }

        if (Untolerated(pod, node) is { } taint)
        {
            return $"node(s) had untolerated taint {{{taint.Key}: {taint.Value}}}";
        }

        return !Selects(pod, node) ? "node(s) didn't match Pod's node affinity/selector" : null;
    }

    /// <summary>Checks whether a running pod can remain on the node. NoSchedule taints do not evict running pods.</summary>
    public static bool MayStay(V1Pod pod, V1Node node) =>
        Selects(pod, node) && (node.Spec?.Taints ?? []).All(taint => taint.Effect != "NoExecute" || Tolerates(pod, taint));

    public static bool Selects(V1Pod pod, V1Node node)
    {
        var required = pod.Spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution;
        return (pod.Spec.NodeSelector ?? new Dictionary<string, string>()).All(label => Label(node, label.Key) == label.Value)
            && (required is null || required.NodeSelectorTerms.Any(term => Matches(term, node)));
    }

    /// <summary>Returns the total weight of the pod's preferred node affinity terms that the node matches.</summary>
    public static int Preference(V1Pod pod, V1Node node) =>
        (pod.Spec.Affinity?.NodeAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [])
            .Where(term => Matches(term.Preference, node))
            .Sum(term => term.Weight);

    public static string? Label(V1Node node, string key) => node.Metadata.Labels?.TryGetValue(key, out var value) == true ? value : null;

    private static V1Taint? Untolerated(V1Pod pod, V1Node node) =>
        (node.Spec?.Taints ?? []).FirstOrDefault(taint => taint.Effect is "NoSchedule" or "NoExecute" && !Tolerates(pod, taint));

    private static bool Tolerates(V1Pod pod, V1Taint taint) => (pod.Spec.Tolerations ?? []).Any(toleration => Tolerates(toleration, taint));

    private static bool Tolerates(V1Toleration toleration, V1Taint taint) =>
        (string.IsNullOrEmpty(toleration.Effect) || toleration.Effect == taint.Effect)
        && (
            toleration.OperatorProperty == "Exists"
                ? string.IsNullOrEmpty(toleration.Key) || toleration.Key == taint.Key
                : toleration.Key == taint.Key && (toleration.Value ?? "") == (taint.Value ?? "")
        );

    private static bool Matches(V1NodeSelectorTerm term, V1Node node)
    {
        var labels = term.MatchExpressions ?? [];
        var fields = term.MatchFields ?? [];

        // An empty term matches no node.
        return labels.Count + fields.Count > 0
            && labels.All(requirement => Meets(requirement, Label(node, requirement.Key)))
            && fields.All(requirement => Meets(requirement, requirement.Key == "metadata.name" ? node.Metadata.Name : null));
    }

    private static bool Meets(V1NodeSelectorRequirement requirement, string? value)
    {
        var values = requirement.Values ?? [];
        return requirement.OperatorProperty switch
        {
            "In" => value is not null && values.Contains(value),
            "NotIn" => value is null || !values.Contains(value),
            "Exists" => value is not null,
            "DoesNotExist" => value is null,
            "Gt" => Number(value) is { } number && number > Number(values.FirstOrDefault()),
            "Lt" => Number(value) is { } number && number < Number(values.FirstOrDefault()),
            _ => false,
        };
    }

    private static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}
