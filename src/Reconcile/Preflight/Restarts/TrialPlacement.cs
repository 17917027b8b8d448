namespace GitOpsOperator.Reconcile.Preflight.Restarts;

/// <summary>Adjusts a trial pod so that the scheduler treats it like the replacement after the current pod has stopped.</summary>
internal static class TrialPlacement
{
    public static void RelaxSpreadingAroundCurrentPod(V1PodSpec trialPodSpec, string podName)
    {
        var terms = trialPodSpec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];
        foreach (var selector in terms.Select(term => term.LabelSelector).OfType<V1LabelSelector>())
        {
            var otherPodRequirement = new V1LabelSelectorRequirement
            {
                Key = "statefulset.kubernetes.io/pod-name",
                OperatorProperty = "NotIn",
                Values = [podName],
            };
            selector.MatchExpressions = [.. selector.MatchExpressions ?? [], otherPodRequirement];
        }

        // The constraints still require their node label.
        foreach (var constraint in trialPodSpec.TopologySpreadConstraints ?? [])
        {
            constraint.MaxSkew = short.MaxValue;
        }
    }

    public static V1NodeSelector SelectNode(string nodeName)
    {
        var nameRequirement = new V1NodeSelectorRequirement
        {
            Key = "metadata.name",
            OperatorProperty = "In",
            Values = [nodeName],
        };
        return new() { NodeSelectorTerms = [new() { MatchFields = [nameRequirement] }] };
    }

    /// <summary>The terms of a selector are alternatives, so each existing term is combined with each new term.</summary>
    public static void RestrictToNodes(V1PodSpec trialPodSpec, V1NodeSelector nodeSelector)
    {
        trialPodSpec.Affinity ??= new();
        trialPodSpec.Affinity.NodeAffinity ??= new();
        var nodeAffinity = trialPodSpec.Affinity.NodeAffinity;
        var existingTerms = nodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms ?? [new V1NodeSelectorTerm()];
        var combinedTerms = new List<V1NodeSelectorTerm>();
        foreach (var existingTerm in existingTerms)
        {
            combinedTerms.AddRange(nodeSelector.NodeSelectorTerms.Select(addedTerm => CombineTerms(existingTerm, addedTerm)));
        }

        nodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution = new() { NodeSelectorTerms = combinedTerms };
    }

    private static V1NodeSelectorTerm CombineTerms(V1NodeSelectorTerm first, V1NodeSelectorTerm second) =>
        new()
        {
            MatchExpressions = [.. first.MatchExpressions ?? [], .. second.MatchExpressions ?? []],
            MatchFields = [.. first.MatchFields ?? [], .. second.MatchFields ?? []],
        };
}
