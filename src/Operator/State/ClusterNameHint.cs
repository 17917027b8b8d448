using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Operator.State;

/// <summary>Helps a user who has named an unknown cluster, usually because <c>KIND/NAME</c> means another namespace.</summary>
internal static class ClusterNameHint
{
    private const int MaxNames = 5;

    public static string SuggestKnownClusters(ClusterKey unknownCluster, IReadOnlyCollection<string?> knownNames)
    {
        bool HasSameDomainAndName(string? knownName) =>
            ClusterKey.TryParse(knownName, out var knownCluster)
            && knownCluster.Domain == unknownCluster.Domain
            && knownCluster.Name == unknownCluster.Name;

        // The short name of a cluster in the default namespace would select the namespace of the user's context again.
        static string? Qualify(string? name) => name?.Split('/') is [var domain, var shortName] ? $"{domain}/default/{shortName}" : name;

        var sameNameClusters = knownNames.Where(HasSameDomainAndName).Select(Qualify).ToList();
        if (sameNameClusters.Count > 0)
        {
            return $"Clusters with this name in other namespaces: {ShortList.Join(sameNameClusters, MaxNames)}";
        }

        return knownNames.Count == 0 ? "The operator reports no clusters" : $"Known clusters: {ShortList.Join(knownNames, MaxNames)}";
    }
}
