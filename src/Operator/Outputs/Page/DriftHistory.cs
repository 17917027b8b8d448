using GitOpsOperator.Drift.Ledger;

namespace GitOpsOperator.Operator.Outputs.Page;

/// <summary>Remembers the last reverted edits of each cluster. A report keeps them for only a minute.</summary>
/// <param name="listMirrorEdits">Returns the edits of a cluster's custom resource, which its report does not contain.</param>
internal sealed class DriftHistory(Func<ClusterKey, IEnumerable<DriftEntry>> listMirrorEdits)
{
    private const int MaxEntries = 20;

    private volatile Dictionary<ClusterKey, ImmutableArray<DriftEntry>> _resolvedByCluster = [];

    public void Record(IEnumerable<ClusterReport> reports) =>
        _resolvedByCluster = reports.ToDictionary(report => report.Cluster, report => ListResolved(report).ToImmutableArray());

    public ImmutableArray<DriftEntry> List(ClusterReport report) =>
        [.. ListCurrent(report).Where(drift => drift.ResolvedAt is null), .. ListResolved(report)];

    private IEnumerable<DriftEntry> ListCurrent(ClusterReport report) => report.ListDriftResults().Concat(listMirrorEdits(report.Cluster));

    private IEnumerable<DriftEntry> ListResolved(ClusterReport report) =>
        ListCurrent(report)
            .Where(drift => drift.ResolvedAt is not null)
            .UnionBy(_resolvedByCluster.GetValueOrDefault(report.Cluster, []), drift => (drift.Fact.Target, drift.Fact.Path))
            .Take(MaxEntries);
}
