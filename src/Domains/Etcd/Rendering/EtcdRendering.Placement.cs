using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    /// <summary>
    /// Narrows each anti-affinity term and spread constraint that would select a snapshot or restore pod. Such a pod would otherwise be
    /// kept away from the members, and it would count as a member when the scheduler places a real one.
    /// </summary>
    private static void IgnoreToolPods(EtcdTarget desired, V1PodSpec pod)
    {
        var toolLabels = GetToolPodLabels(desired, new EtcdNames(desired.Cluster).SnapshotPod);
        var rules = PodPlacement
            .ListAntiAffinityTerms(pod)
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
}
