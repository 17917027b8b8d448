using GitOpsOperator.Sandbox.Controllers.Scheduling;
using GitOpsOperator.Sandbox.Controllers.StatefulSets;
using GitOpsOperator.Sandbox.Watches;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Controllers.DaemonSets;

/// <summary>The next changes to the pods of a DaemonSet.</summary>
/// <param name="Create">The names of the nodes that need a new pod.</param>
/// <param name="Nodes">The names of all nodes that should run a pod.</param>
internal sealed record DaemonSetActions(IReadOnlyList<string> Create, IReadOnlyList<V1Pod> Delete, IReadOnlyList<string> Nodes);

/// <summary>
/// Computes the DaemonSet controller's decisions without calling the API. Each eligible node gets one pod, which the scheduler binds to
/// that node (https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/).
/// </summary>
internal static class DaemonSetPlan
{
    private const string NameField = "metadata.name";

    /// <summary>DaemonSet pods tolerate unhealthy and cordoned nodes.</summary>
    private static readonly (string Key, string Effect)[] Tolerated =
    [
        ("node.kubernetes.io/not-ready", "NoExecute"),
        ("node.kubernetes.io/unreachable", "NoExecute"),
        ("node.kubernetes.io/disk-pressure", "NoSchedule"),
        ("node.kubernetes.io/memory-pressure", "NoSchedule"),
        ("node.kubernetes.io/pid-pressure", "NoSchedule"),
        ("node.kubernetes.io/unschedulable", "NoSchedule"),
    ];

    /// <param name="owned">The DaemonSet's pods, including terminating pods.</param>
    public static DaemonSetActions Next(
        V1DaemonSet set,
        IReadOnlyCollection<V1Node> nodes,
        IReadOnlyCollection<V1Pod> owned,
        string revision
    )
    {
        var pods = nodes.Select(node => (Node: node, Pod: Render(set, node.Metadata.Name, revision))).ToList();
        var desiredNodes = pods.Where(entry => NodeRules.Against(entry.Pod, entry.Node) is null)
            .Select(entry => entry.Node.Metadata.Name)
            .Order(StringComparer.Ordinal)
            .ToList();
        var staying = pods.Where(entry => NodeRules.MayStay(entry.Pod, entry.Node)).Select(entry => entry.Node.Metadata.Name).ToHashSet();
        var live = owned.Where(pod => pod.Metadata.DeletionTimestamp is null).ToList();
        var delete = live.Where(pod => pod.Status?.Phase is "Failed" or "Succeeded" || !staying.Contains(GetNode(pod) ?? "")).ToList();

        // Update one node at a time, which is the Kubernetes default, and only while all pods are ready.
        var kept = live.Except(delete).ToList();
        if (set.Spec.UpdateStrategy?.Type != "OnDelete" && kept.Count == desiredNodes.Count && kept.TrueForAll(StatefulSetPlan.IsReady))
        {
            delete.AddRange(kept.Where(pod => !StatefulSetPlan.IsOf(pod, revision)).Take(1));
        }

        // A node does not get a new pod until its old pod has terminated.
        return new([.. desiredNodes.Except(owned.Select(pod => GetNode(pod) ?? ""))], delete, desiredNodes);
    }

    /// <summary>Returns the pod's target node, even if the pod is not yet bound.</summary>
    public static string? GetNode(V1Pod pod) =>
        pod.Spec.NodeName is { Length: > 0 } bound
            ? bound
            : pod
                .Spec.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms.SelectMany(term =>
                    term.MatchFields ?? []
                )
                .FirstOrDefault(field => field.Key == NameField)
                ?.Values[0];

    public static V1Pod Render(V1DaemonSet set, string node, string revision)
    {
        // Copy the spec, because the template belongs to the cached DaemonSet and must not be modified.
        var spec = KubernetesJson.Deserialize<V1PodSpec>(KubernetesJson.Serialize(set.Spec.Template.Spec));
        spec.Affinity ??= new();
        spec.Affinity.NodeAffinity ??= new();
        var required = spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution ??= new() { NodeSelectorTerms = [new()] };
        foreach (var term in required.NodeSelectorTerms)
        {
            term.MatchFields =
            [
                new()
                {
                    Key = NameField,
                    OperatorProperty = "In",
                    Values = [node],
                },
            ];
        }

        spec.Tolerations =
        [
            .. spec.Tolerations ?? [],
            .. Tolerated.Select(taint => new V1Toleration
            {
                Key = taint.Key,
                Effect = taint.Effect,
                OperatorProperty = "Exists",
            }),
        ];
        return new()
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = new V1ObjectMeta
            {
                GenerateName = $"{set.Metadata.Name}-",
                NamespaceProperty = set.Metadata.NamespaceProperty,
                Annotations = set.Spec.Template.Metadata?.Annotations,
                Labels = new Dictionary<string, string>(set.Spec.Template.Metadata?.Labels ?? new Dictionary<string, string>())
                {
                    [TemplateRevision.Label] = revision,
                },
                OwnerReferences = [ControllerPods.Reference("DaemonSet", set.Metadata)],
            },
            Spec = spec,
        };
    }
}
