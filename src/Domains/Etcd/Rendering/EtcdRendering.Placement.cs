using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    private const int HostWeight = 100;

    /// <summary>Lower than <see cref="HostWeight"/>, so that a free node in a used zone is preferred to a node with a member.</summary>
    private const int ZoneWeight = 40;

    /// <summary>
    /// Renders the default pod anti-affinity. The rule is preferred rather than required, so that all members can be scheduled even if
    /// there are fewer nodes than members.
    /// </summary>
    private static V1Affinity RenderAntiAffinity(EtcdTarget desired) =>
        new()
        {
            PodAntiAffinity = new V1PodAntiAffinity
            {
                PreferredDuringSchedulingIgnoredDuringExecution = [RenderSpreadTerm(desired, "kubernetes.io/hostname", HostWeight)],
            },
        };

    private static V1WeightedPodAffinityTerm RenderSpreadTerm(EtcdTarget desired, string topologyKey, int weight) =>
        new()
        {
            Weight = weight,
            PodAffinityTerm = new V1PodAffinityTerm
            {
                TopologyKey = topologyKey,
                LabelSelector = new V1LabelSelector { MatchLabels = GetClusterSelector(desired) },
            },
        };

    /// <summary>
    /// Adds a preference for different zones. The scheduler's built-in zone spreading has no effect, because it counts only the pods of one
    /// StatefulSet. The preference is omitted if the manifest has its own rule for zones, or if it disables pod anti-affinity.
    /// </summary>
    private static void SpreadAcrossZones(EtcdTarget desired, V1PodSpec pod)
    {
        var antiAffinityTerms = ListAntiAffinityTerms(pod).ToArray();
        var affinity = pod.Affinity?.PodAffinity;
        var topologyKeys = ListTerms(
                affinity?.RequiredDuringSchedulingIgnoredDuringExecution,
                affinity?.PreferredDuringSchedulingIgnoredDuringExecution
            )
            .Concat(antiAffinityTerms)
            .Select(term => term.TopologyKey)
            .Concat((pod.TopologySpreadConstraints ?? []).Select(spread => spread.TopologyKey));
        var hasZoneRule = topologyKeys.Any(key => key?.EndsWith("/zone", StringComparison.Ordinal) == true);
        if (antiAffinityTerms.Length == 0 || hasZoneRule)
        {
            return;
        }

        var rules = pod.Affinity!.PodAntiAffinity;
        rules.PreferredDuringSchedulingIgnoredDuringExecution =
        [
            .. rules.PreferredDuringSchedulingIgnoredDuringExecution ?? [],
            RenderSpreadTerm(desired, NodeStates.ZoneLabel, ZoneWeight),
        ];
    }

    /// <summary>
    /// Narrows each anti-affinity term and spread constraint that would select a snapshot or restore pod. Such a pod would otherwise be
    /// kept away from the members, and it would count as a member when the scheduler places a real one.
    /// </summary>
    private static void IgnoreToolPods(EtcdTarget desired, V1PodSpec pod)
    {
        var toolLabels = GetToolPodLabels(desired, new EtcdNames(desired.Cluster).SnapshotPod);
        var rules = ListAntiAffinityTerms(pod)
            .Select(term => (term.LabelSelector, term.MatchLabelKeys))
            .Concat((pod.TopologySpreadConstraints ?? []).Select(spread => (spread.LabelSelector, spread.MatchLabelKeys)));
        foreach (var (selector, matchKeys) in rules)
        {
            // Kubernetes rejects a key that is in both the selector and matchLabelKeys. Such a rule already selects only members.
            if (EtcdLabels.Matches(selector, toolLabels) && matchKeys?.Contains(ObjectLabels.Application) != true)
            {
                selector.MatchExpressions =
                [
                    .. selector.MatchExpressions ?? [],
                    new V1LabelSelectorRequirement
                    {
                        Key = ObjectLabels.Application,
                        OperatorProperty = "NotIn",
                        Values = [EtcdLabels.ToolApplication],
                    },
                ];
            }
        }
    }

    /// <summary>
    /// Returns the labels with which a snapshot or restore pod can be scheduled beside the running members. Members from an earlier
    /// operator release have selectors that were not narrowed, so the pod omits the labels that those selectors match.
    /// </summary>
    private static Dictionary<string, string> GetSchedulableLabels(EtcdTarget desired, string name, ToolPodContext context)
    {
        var selectors = context.Pods.SelectMany(pod => EtcdLabels.ListAntiAffinitySelectors(pod.Spec, desired.Cluster.Namespace));
        var needsClusterLabel = desired.Spec.Clients is not null && !MayOmitClusterLabel(desired);
        return EtcdLabels.AvoidSelectors(
            GetToolPodLabels(desired, name),
            selectors,
            requiredKey: needsClusterLabel ? ObjectLabels.Cluster : null
        );
    }

    /// <summary>Returns true if the manifest has a rule because of which the snapshot pod may lack the cluster label.</summary>
    private static bool MayOmitClusterLabel(EtcdTarget desired)
    {
        var toolLabels = GetToolPodLabels(desired, new EtcdNames(desired.Cluster).SnapshotPod);
        var partialPods = desired.Spec.Pods.ListPartialPods();
        var selectors = partialPods.SelectMany(part => EtcdLabels.ListAntiAffinitySelectors(part.Pod, desired.Cluster.Namespace));
        return !EtcdLabels.AvoidSelectors(toolLabels, selectors).ContainsKey(ObjectLabels.Cluster);
    }

    internal static IEnumerable<V1PodAffinityTerm> ListAntiAffinityTerms(V1PodSpec pod) =>
        ListTerms(
            pod.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution,
            pod.Affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution
        );

    private static IEnumerable<V1PodAffinityTerm> ListTerms(
        IList<V1PodAffinityTerm>? required,
        IList<V1WeightedPodAffinityTerm>? preferred
    ) => (required ?? []).Concat((preferred ?? []).Select(weighted => weighted.PodAffinityTerm)).OfType<V1PodAffinityTerm>();
}
