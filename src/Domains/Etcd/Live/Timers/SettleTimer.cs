using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Live.Timers;

/// <summary>Measures how long a cluster's membership, leader and health have been stable.</summary>
internal sealed class SettleTimer
{
    private readonly ConditionTimer _stabilityTimer = new();

    /// <returns>The time until the cluster counts as stable, or null if the cluster is already stable.</returns>
    public TimeSpan? TrackTimeUntilSettled(EtcdLive live, TimeSpan settleTime, TimeProvider time)
    {
        var unchangedFor = _stabilityTimer.ObserveAndGetDuration(ComputeFingerprint(live), time);
        var remainingTime = settleTime - unchangedFor;
        return remainingTime > TimeSpan.Zero ? remainingTime : null;
    }

    /// <summary>
    /// Summarizes membership, leadership and health. Database sizes and log indexes are excluded, because they change constantly.
    /// </summary>
    private static string ComputeFingerprint(EtcdLive live)
    {
        var memberRoles = live.Membership?.Entries.OrderBy(memberEntry => memberEntry.Id).Select(FormatIdAndRole) ?? ["unknown"];
        var memberHealth = live.Members.Select(member => FormatHealth($"{member.Index}", member.Endpoint));
        var foreignVoterHealth = live.ForeignVoters.Select(voter => FormatHealth($"{voter.Id:x}", voter.Endpoint));
        var divergentLists = live.DivergentMemberLists.Select(divergentList =>
            $"{divergentList.Index}:{FormatMemberIds(divergentList.List)}"
        );
        return string.Join(
            " | ",
            $"{live.Membership?.ClusterId:x} {string.Join(',', memberRoles)}",
            string.Join(';', memberHealth.Concat(foreignVoterHealth)),
            string.Join(';', divergentLists)
        );
    }

    private static string FormatIdAndRole(MemberEntry memberEntry) =>
        memberEntry.IsLearner ? $"{memberEntry.Id:x}L" : $"{memberEntry.Id:x}V";

    private static string FormatHealth(string memberLabel, EndpointLive endpoint) =>
        endpoint switch
        {
            EndpointLive.Reachable { Status: var status } =>
                $"{memberLabel}:{status.ClusterId:x}/{status.MemberId:x} {FormatLeadership(status)} {status.ServesLinearizableReads}",
            EndpointLive.Closed => $"{memberLabel}:{endpoint}",
            _ => $"{memberLabel}:silent",
        };

    // etcd 3.4 disables pre-vote by default, so a partitioned member raises its term at every failed election.
    private static string FormatLeadership(EndpointStatus status) =>
        status.LeaderId == 0 ? "none" : $"{status.LeaderId:x}@{status.RaftTerm}";

    private static string FormatMemberIds(MembershipLive? list) =>
        list is null ? "unknown" : string.Join(',', list.Entries.Select(memberEntry => memberEntry.Id).Order());
}
