using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>Adjusts a trial pod so that the scheduler treats it like the replacement after the current pod has stopped.</summary>
internal static class TrialPlacement
{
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
}
