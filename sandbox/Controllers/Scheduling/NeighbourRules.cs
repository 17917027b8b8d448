using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Controllers.Scheduling;

/// <summary>A pod and the node that it is assigned to.</summary>
internal sealed record PlacedPod(V1Pod Pod, V1Node Node);

/// <summary>
/// Evaluates pod affinity, pod anti-affinity and topology spread constraints against the pods that are already scheduled.
/// </summary>
internal sealed class NeighbourRules(V1Pod pod, IReadOnlyCollection<V1Node> nodes, IReadOnlyCollection<PlacedPod> placed)
{
    /// <summary>Returns the kube-scheduler message that explains why the pod cannot run on the node, or null if it can.</summary>
    public string? Against(V1Node node)
    {
        var affinity = pod.Spec.Affinity;
        if ((affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []).Any(term => !HasCompany(term, node)))
        {
            return "node(s) didn't match pod affinity rules";
        }

        if (
            (affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []).Any(term =>
                ListMatchingPods(pod, term, node).Any()
            )
        )
        {
            return "node(s) didn't match pod anti-affinity rules";
        }

        if (placed.Any(other => Shuns(other, node)))
        {
            return "node(s) didn't satisfy existing pods anti-affinity rules";
        }

        return Spreads("DoNotSchedule").Any(spread => Skew(spread, node) > spread.MaxSkew)
            ? "node(s) didn't match pod topology spread constraints"
            : null;
    }

    /// <summary>
    /// Scores a node, where a higher score is better. Each pod that matches an anti-affinity term lowers the score, so the node with the
    /// fewest matches wins.
    /// </summary>
    public long Preference(V1Node node)
    {
        const int Spreading = 100;
        var affinity = pod.Spec.Affinity;
        return (affinity?.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? []).Sum(term =>
                (long)term.Weight * ListMatchingPods(pod, term.PodAffinityTerm, node).Count()
            )
            - (affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? []).Sum(term =>
                (long)term.Weight * ListMatchingPods(pod, term.PodAffinityTerm, node).Count()
            )
            - Spreads("ScheduleAnyway").Sum(spread => (long)Spreading * Skew(spread, node));
    }

    /// <summary>Returns the pods in the node's topology domain that match an affinity term of the pod <paramref name="owner"/>.</summary>
    private IEnumerable<PlacedPod> ListMatchingPods(V1Pod owner, V1PodAffinityTerm term, V1Node node) =>
        NodeRules.Label(node, term.TopologyKey) is not { } domain
            ? []
            : placed.Where(other => NodeRules.Label(other.Node, term.TopologyKey) == domain && MatchesTerm(owner, term, other.Pod));

    /// <summary>
    /// Checks a required affinity term. The first pod of a group with affinity to itself has no peers yet, so it can run in any topology
    /// domain.
    /// </summary>
    private bool HasCompany(V1PodAffinityTerm term, V1Node node) =>
        ListMatchingPods(pod, term, node).Any()
        || (
            NodeRules.Label(node, term.TopologyKey) is not null
            && MatchesTerm(pod, term, pod)
            && !placed.Any(other => MatchesTerm(pod, term, other.Pod))
        );

    private bool Shuns(PlacedPod other, V1Node node) =>
        (other.Pod.Spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []).Any(term =>
            NodeRules.Label(node, term.TopologyKey) is { } domain
            && NodeRules.Label(other.Node, term.TopologyKey) == domain
            && MatchesTerm(other.Pod, term, pod)
        );

    private static bool MatchesTerm(V1Pod owner, V1PodAffinityTerm term, V1Pod other) =>
        (
            term.Namespaces is { Count: > 0 } namespaces
                ? namespaces.Contains(other.Metadata.NamespaceProperty)
                : other.Metadata.NamespaceProperty == owner.Metadata.NamespaceProperty
        ) && Matches(term.LabelSelector, other);

    private IEnumerable<V1TopologySpreadConstraint> Spreads(string whenUnsatisfiable) =>
        (pod.Spec.TopologySpreadConstraints ?? []).Where(spread => spread.WhenUnsatisfiable == whenUnsatisfiable);

    /// <summary>
    /// Returns how many more pods the node's domain would have than the emptiest domain. A node without the topology label gets the maximum
    /// skew.
    /// </summary>
    private int Skew(V1TopologySpreadConstraint spread, V1Node node)
    {
        if (NodeRules.Label(node, spread.TopologyKey) is not { } domain)
        {
            return int.MaxValue;
        }

        var counts = nodes
            .Where(other => NodeRules.Selects(pod, other))
            .Select(other => NodeRules.Label(other, spread.TopologyKey))
            .OfType<string>()
            .Distinct()
            .ToDictionary(
                name => name,
                name =>
                    placed.Count(other =>
                        other.Pod.Metadata.DeletionTimestamp is null
                        && other.Pod.Metadata.NamespaceProperty == pod.Metadata.NamespaceProperty
                        && NodeRules.Label(other.Node, spread.TopologyKey) == name
                        && Matches(spread.LabelSelector, other.Pod)
                    )
            );
        return counts.GetValueOrDefault(domain) + 1 - counts.Values.DefaultIfEmpty(0).Min();
    }

    private static bool Matches(V1LabelSelector? selector, V1Pod other) =>
        selector is not null
        && LabelSelector
            .From(JsonNode.Parse(KubernetesJson.Serialize(selector)))
            .Matches(new Dictionary<string, string>(other.Metadata.Labels ?? new Dictionary<string, string>()));
}
