using System.Collections.Concurrent;
using GitOpsOperator.Drift.Ledger;

namespace GitOpsOperator.Operator.Outputs.Page;

/// <summary>
/// Remembers the last reverted edits of each cluster. A report keeps them for only a minute, and only the latest edit of each field.
/// </summary>
/// <param name="listMirrorEdits">Returns the edits of a cluster's custom resource, which its report does not contain.</param>
internal sealed class DriftHistory(Func<ClusterKey, IEnumerable<DriftEntry>> listMirrorEdits)
{
    private const int MaxEntries = 20;

    /// <summary>Includes the open edits, because another edit can replace one before the operator observes its revert.</summary>
    private readonly ConcurrentDictionary<ClusterKey, ImmutableArray<DriftEntry>> _editsByCluster = [];

    public void Record(ClusterReport report, DateTimeOffset now) =>
        _editsByCluster.AddOrUpdate(report.Cluster, _ => Merge(report, [], now), (_, edits) => Merge(report, edits, now));

    public void Forget(ClusterKey cluster) => _editsByCluster.TryRemove(cluster, out _);

    public ImmutableArray<DriftEntry> List(ClusterReport report, DateTimeOffset now) =>
        [.. ListCurrent(report).Where(drift => drift.ResolvedAt is null), .. ListResolved(report, now)];

    public IEnumerable<DriftEntry> ListResolved(ClusterReport report, DateTimeOffset now) =>
        Merge(report, _editsByCluster.GetValueOrDefault(report.Cluster, []), now).Where(edit => edit.ResolvedAt is not null);

    private IEnumerable<DriftEntry> ListCurrent(ClusterReport report) => report.ListDriftResults().Concat(listMirrorEdits(report.Cluster));

    private ImmutableArray<DriftEntry> Merge(ClusterReport report, ImmutableArray<DriftEntry> earlierEdits, DateTimeOffset now)
    {
        var currentEdits = ListCurrent(report).Where(drift => drift.Fact.IsDrift).ToList();
        var overwrittenEdits = earlierEdits
            .Where(edit => edit.IsOpen && currentEdits.Exists(current => Overwrites(current, edit)))
            .Select(edit => edit with { ResolvedAt = now });
        var resolvedEdits = currentEdits
            .Concat(overwrittenEdits)
            .Concat(earlierEdits)
            .Where(edit => edit.ResolvedAt is not null)
            .DistinctBy(edit => (edit.Fact.Target, edit.Fact.Path, edit.FirstSeen, edit.Fact.Actor?.Manager, edit.Fact.Live))
            .OrderByDescending(edit => edit.ResolvedAt);
        return [.. currentEdits.Where(edit => edit.IsOpen).Take(MaxEntries), .. resolvedEdits.Take(MaxEntries)];
    }

    /// <summary>Only a field manager proves a new edit, because a server's own values can change between observations.</summary>
    private static bool Overwrites(DriftEntry current, DriftEntry earlier) =>
        (current.Fact.Target, current.Fact.Path) == (earlier.Fact.Target, earlier.Fact.Path)
        && (current.Fact.Actor, earlier.Fact.Actor) is ({ } actor, { } earlierActor)
        && (actor.Manager, current.Fact.Live) != (earlierActor.Manager, earlier.Fact.Live);
}
