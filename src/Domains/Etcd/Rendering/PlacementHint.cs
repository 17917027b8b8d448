using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Steers a replacement member away from the members that stay. The normal rules also count the member that is about to leave, so they
/// rate all zones equally. The hint is in no hash, and disappears when the operator next applies the StatefulSet.
/// </summary>
internal static class PlacementHint
{
    private const int MaxWeight = 100;

    /// <summary>
    /// Terms are repeated, because the scheduler adds up their weights. The default rules score the departing member's node at -280 and a
    /// free node in any used zone at -80, because they count in both directions. The hint must clearly outweigh that difference.
    /// </summary>
    private const int TermsPerTopology = 4;

    /// <summary>Adds the hint for each topology across which the pod's own rules spread it.</summary>
    public static V1StatefulSet AddPreferredAntiAffinity(V1StatefulSet statefulSet, IList<string> stayingMembers)
    {
        var pod = statefulSet.Spec.Template.Spec;
        var antiAffinityKeys = PodPlacement.ListAntiAffinityTerms(pod).Select(term => term.TopologyKey);
        var spreadKeys = (pod.TopologySpreadConstraints ?? []).Select(constraint => constraint.TopologyKey);
        var topologyKeys = antiAffinityKeys.Union(spreadKeys).ToArray();
        if (stayingMembers.Count == 0 || topologyKeys.Length == 0)
        {
            return statefulSet;
        }

        var selector = new V1LabelSelector
        {
            MatchExpressions =
            [
                new()
                {
                    Key = ObjectLabels.Member,
                    OperatorProperty = "In",
                    Values = stayingMembers,
                },
            ],
        };
        var terms = topologyKeys.Select(key => new V1WeightedPodAffinityTerm
        {
            Weight = MaxWeight,
            PodAffinityTerm = new() { TopologyKey = key, LabelSelector = selector },
        });
        pod.Affinity ??= new();
        pod.Affinity.PodAntiAffinity ??= new();
        pod.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution =
        [
            .. ListPreferredAntiAffinityTerms(statefulSet),
            .. terms.SelectMany(term => Enumerable.Repeat(term, TermsPerTopology)),
        ];
        return statefulSet;
    }

    /// <summary>Adds the hint of the live StatefulSet, so that the hint does not count as drift.</summary>
    public static V1StatefulSet CopyFromLive(V1StatefulSet renderedSet, V1StatefulSet? liveSet)
    {
        var renderedTermCount = ListPreferredAntiAffinityTerms(renderedSet).Count;
        var firstExtraLiveTerm = ListPreferredAntiAffinityTerms(liveSet).Skip(renderedTermCount).FirstOrDefault();
        var expressions = firstExtraLiveTerm?.PodAffinityTerm.LabelSelector?.MatchExpressions;
        if (expressions is [{ Key: ObjectLabels.Member, Values: { } stayingMembers }])
        {
            return AddPreferredAntiAffinity(renderedSet, stayingMembers);
        }

        return renderedSet;
    }

    private static IList<V1WeightedPodAffinityTerm> ListPreferredAntiAffinityTerms(V1StatefulSet? statefulSet) =>
        statefulSet?.Spec?.Template.Spec.Affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [];
}
