using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Measures how long a cluster's membership, leader and health have been stable.</summary>
internal sealed class SettleTimer
{
    private readonly ConditionTimer _unchanged = new();

    /// <returns>The time until the cluster counts as stable, or null if the cluster is already stable.</returns>
    public TimeSpan? MeasureTimeToSettle(EtcdLive live, TimeSpan settle, TimeProvider time) =>
        settle - _unchanged.Measure(ComputeFingerprint(live), time) is { Ticks: > 0 } remaining ? remaining : null;

    /// <summary>
    /// Summarizes membership, leadership and health. Database sizes and log indexes are excluded, because they change constantly.
    /// </summary>
    private static string ComputeFingerprint(EtcdLive live)
    {
        var entries = live.Membership?.Entries.OrderBy(entry => entry.Id).Select(entry => $"{entry.Id:x}{(entry.IsLearner ? "L" : "V")}");
        var members = live
            .Members.Select(member => FormatHealth($"{member.Index}", member.Endpoint))
            .Concat(live.ForeignVoters.Select(member => FormatHealth($"{member.Id:x}", member.Endpoint)));
        var otherLists = live.OtherLists.Select(other => $"{other.Index}:{FormatIds(other.List)}");
        return $"{live.Membership?.ClusterId:x} {string.Join(',', entries ?? ["unknown"])} | {string.Join(';', members)} | "
            + $"{string.Join(';', otherLists)}";

        static string FormatHealth(string memberId, EndpointLive endpoint) =>
            endpoint switch
            {
                EndpointLive.Reachable { Status: var status } =>
                    $"{memberId}:{status.ClusterId:x}/{status.MemberId:x} {FormatLeadership(status)} {status.LinearizableRead}",
                EndpointLive.Closed => $"{memberId}:{endpoint}",
                _ => $"{memberId}:silent",
            };

        // etcd 3.4 disables pre-vote by default, so a partitioned member raises its term at every failed election.
        static string FormatLeadership(EndpointStatus status) => status.LeaderId == 0 ? "none" : $"{status.LeaderId:x}@{status.RaftTerm}";

        static string FormatIds(MembershipLive? list) =>
            list is null ? "unknown" : string.Join(',', list.Entries.Select(entry => entry.Id).Order());
    }
}
