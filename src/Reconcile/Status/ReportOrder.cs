namespace GitOpsOperator.Reconcile.Status;

public static class ReportOrder
{
    /// <summary>Puts the clusters that need attention first. Clusters of equal priority are sorted by name.</summary>
    public static IComparer<ClusterReport> BySeverity { get; } =
        Comparer<ClusterReport>.Create((left, right) => (GetSortKey(left), left.Cluster).CompareTo((GetSortKey(right), right.Cluster)));

    /// <summary>All cluster phases, in the order in which <see cref="BySeverity"/> sorts them.</summary>
    private static readonly ClusterPhase[] Phases =
    [
        ClusterPhase.Blocked,
        ClusterPhase.Refused,
        ClusterPhase.Progressing,
        ClusterPhase.Suspended,
        ClusterPhase.Orphaned,
        ClusterPhase.Converged,
    ];

    private static readonly Dictionary<ClusterPhase, int> RanksByPhase = Phases
        .Index()
        .ToDictionary(rankedPhase => rankedPhase.Item, rankedPhase => rankedPhase.Index);

    private static (int PhaseRank, bool IsHealthy, bool HasNoFindings, bool HasNoDrift) GetSortKey(ClusterReport report)
    {
        const int OutageRank = -1;
        var phase = report.Degradation is null ? report.Phase : ClusterPhase.Progressing;
        var phaseRank = report.Outage is null ? RanksByPhase[phase] : OutageRank;
        var isHealthy = report.Degradation is null && report.Members.All(member => member.Healthy);
        var hasNoDrift = !report.Drifts.Any(drift => drift.IsOpen);

        // False sorts before true.
        return (phaseRank, isHealthy, HasNoFindings: report.Findings.IsEmpty, hasNoDrift);
    }
}
