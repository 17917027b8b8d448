using System.Globalization;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Controllers.Scheduling;

/// <summary>The scheduling decision for a pod. The same cluster state always produces the same decision.</summary>
/// <param name="Node">The selected node, or null if no node fits.</param>
/// <param name="Reason">The kube-scheduler message that explains why no node fits.</param>
internal sealed record Placement(string? Node, string? Reason)
{
    /// <summary>
    /// The PVC annotation that records the node of the volume. Like a local disk, a sandbox volume cannot move to another node. The
    /// Kubernetes scheduler sets the same annotation for WaitForFirstConsumer volumes.
    /// </summary>
    public const string SelectedNode = "volume.kubernetes.io/selected-node";

    /// <param name="claim">Looks up a PVC by name in the pod's namespace, and returns null if it does not exist.</param>
    public static Placement Of(
        V1Pod pod,
        IReadOnlyCollection<V1Node> nodes,
        IReadOnlyCollection<PlacedPod> placed,
        Func<string, V1PersistentVolumeClaim?> claim
    )
    {
        var claims = Claims(pod).ToList();
        if (claims.Find(name => claim(name) is null) is { } missing)
        {
            return new(null, $"persistentvolumeclaim \"{missing}\" not found");
        }

        var homes = claims.Select(name => Home(claim(name)!)).OfType<string>().ToHashSet(StringComparer.Ordinal);
        var neighbours = new NeighbourRules(pod, nodes, placed);
        var evaluations = nodes
            .Select(node =>
                (
                    Node: node,
                    Reason: NodeRules.Against(pod, node)
                        ?? (
                            homes.Any(home => home != node.Metadata.Name)
                                ? "node(s) had volume node affinity conflict"
                                : neighbours.Against(node)
                        )
                )
            )
            .ToList();
        var best = evaluations
            .Where(entry => entry.Reason is null)
            .Select(entry => entry.Node)
            .OrderByDescending(node => NodeRules.Preference(pod, node) + neighbours.Preference(node))
            .ThenBy(node => placed.Count(other => other.Node.Metadata.Name == node.Metadata.Name))
            .ThenBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .FirstOrDefault();
        return best is not null ? new(best.Metadata.Name, null) : new(null, Refusal(evaluations.Select(entry => entry.Reason!).ToList()));
    }

    public static IEnumerable<string> Claims(V1Pod pod) =>
        (pod.Spec.Volumes ?? []).Select(volume => volume.PersistentVolumeClaim?.ClaimName).OfType<string>().Distinct();

    /// <summary>Returns the node that stores the PVC's volume, or null if no node has been selected yet.</summary>
    public static string? Home(V1PersistentVolumeClaim claim) =>
        claim.Metadata.Annotations?.TryGetValue(SelectedNode, out var node) == true ? node : null;

    private static string Refusal(List<string> reasons) =>
        reasons.Count == 0
            ? "no nodes available to schedule pods"
            : string.Create(CultureInfo.InvariantCulture, $"0/{reasons.Count} nodes are available: {Counted(reasons)}.");

    private static string Counted(List<string> reasons) =>
        string.Join(", ", reasons.GroupBy(reason => reason).Select(group => $"{group.Count()} {group.Key}").Order(StringComparer.Ordinal));
}
