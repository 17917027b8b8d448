using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

internal static class EtcdFigures
{
    /// <param name="leader">The leader's status. Null if the cluster has no leader or the leader does not respond.</param>
    public static ImmutableArray<Figure> FromStatus(EndpointStatus status, EndpointStatus? leader, long quota)
    {
        var lag = leader is null ? null : (double?)Math.Max(0, (double)leader.RaftIndex - status.AppliedIndex);
        return
        [
            new("data", status.DbSizeBytes, quota, $"{ByteSize.Format(status.DbSizeBytes)} of {ByteSize.Format(quota)}"),
            new("term", status.RaftTerm, null, status.RaftTerm.ToString(CultureInfo.InvariantCulture)),
            .. lag is { } entries
                ? [new Figure("behind", entries, null, entries.ToString("0", CultureInfo.InvariantCulture))]
                : ImmutableArray<Figure>.Empty,
        ];
    }
}
