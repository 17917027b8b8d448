using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

/// <summary>What a member says of itself in numbers.</summary>
internal static class EtcdFigures
{
    /// <param name="leader">Null where there is none, or it does not answer.</param>
    public static ImmutableArray<Figure> FromStatus(EndpointStatus status, EndpointStatus? leader, EtcdSpec spec)
    {
        var quota = EtcdVolumeSizing.QuotaOf(spec);
        var behind = leader is null ? null : (double?)Math.Max(0, (double)leader.RaftIndex - status.AppliedIndex);
        return
        [
            new("data", status.DbSizeBytes, quota, $"{ByteSize.Text(status.DbSizeBytes)} of {ByteSize.Text(quota)}"),
            new("term", status.RaftTerm, null, status.RaftTerm.ToString(CultureInfo.InvariantCulture)),
            .. behind is { } entries
                ? [new Figure("behind", entries, null, entries.ToString("0", CultureInfo.InvariantCulture))]
                : ImmutableArray<Figure>.Empty,
        ];
    }
}
