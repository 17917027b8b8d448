namespace GitOpsOperator.Reconcile.Reporting;

public static class ReportOrder
{
    /// <summary>Puts the clusters that need attention first. Clusters of equal priority are sorted by name.</summary>
    public static IComparer<ClusterReport> BySeverity { get; } =
        Comparer<ClusterReport>.Create((left, right) => (GetSortKey(left), left.Cluster).CompareTo((GetSortKey(right), right.Cluster)));

    /// <summary>All cluster phases, in the order in which <see cref="BySeverity"/> sorts them.</summary>
    public static IReadOnlyList<ClusterPhase> Phases { get; } =
    [
        ClusterPhase.Blocked,
        ClusterPhase.Refused,
        ClusterPhase.Progressing,
        ClusterPhase.Suspended,
        ClusterPhase.Orphaned,
        ClusterPhase.Converged,
    ];

    private static readonly Dictionary<ClusterPhase, int> Rank = Phases.Index().ToDictionary(entry => entry.Item, entry => entry.Index);

    private static (int Phase, int Health, int Documents, int Drift) GetSortKey(ClusterReport report) =>
        (
            report.Outage is null ? Rank[report.Phase] : -1,
            report.Degradation is not null || report.Members.Any(member => !member.Healthy) ? 0 : 1,
            report.Findings.IsEmpty ? 1 : 0,
            report.Drifts.Any(drift => drift.IsOpen) ? 0 : 1
        );
}
