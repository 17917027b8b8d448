using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Domains.Etcd.Reporting;

internal static class EtcdFigures
{
    /// <param name="leaderStatus">The leader's status. Null if the cluster has no leader or the leader does not respond.</param>
    public static ImmutableArray<Figure> FromStatus(EndpointStatus status, EndpointStatus? leaderStatus, long quota)
    {
        var dataFigure = new Figure(
            "data",
            status.DbSizeBytes,
            quota,
            $"{ByteSize.Format(status.DbSizeBytes)} of {ByteSize.Format(quota)}"
        );
        var termFigure = new Figure("term", status.RaftTerm, null, status.RaftTerm.ToString(CultureInfo.InvariantCulture));
        if (leaderStatus is null)
        {
            return [dataFigure, termFigure];
        }

        var entriesBehindLeader = Math.Max(0, (double)leaderStatus.RaftIndex - status.AppliedIndex);
        var lagFigure = new Figure("behind", entriesBehindLeader, null, entriesBehindLeader.ToString("0", CultureInfo.InvariantCulture));
        return [dataFigure, termFigure, lagFigure];
    }
}
