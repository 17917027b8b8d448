namespace GitOpsOperator.Operator.State;

/// <summary>Helps a user who has named an unknown cluster, usually because <c>KIND/NAME</c> means the default namespace.</summary>
internal static class ClusterNameHint
{
    private const int MaxNames = 5;

    public static string SuggestKnownClusters(ClusterKey unknownCluster, IReadOnlyCollection<string?> knownNames)
    {
        bool HasSameDomainAndName(string? knownName) =>
            ClusterKey.TryParse(knownName, out var knownCluster)
            && knownCluster.Domain == unknownCluster.Domain
            && knownCluster.Name == unknownCluster.Name;

        var sameNameClusters = knownNames.Where(HasSameDomainAndName).ToList();
        if (sameNameClusters.Count > 0)
        {
            return $"Clusters with this name in other namespaces: {FormatNames(sameNameClusters)}";
        }

        return knownNames.Count == 0 ? "The operator reports no clusters" : $"Known clusters: {FormatNames(knownNames)}";
    }

    private static string FormatNames(IReadOnlyCollection<string?> names) =>
        string.Join(", ", names.Take(MaxNames)) + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");
}
