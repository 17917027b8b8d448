using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>
/// The position up to which a leader's Raft log is known to be replicated. The term and the index never decrease during normal operation.
/// If a leader reports a lower position than the cluster record, the leader must be running on an older copy of the data
/// (https://raft.github.io/raft.pdf, section 5.4 and figure 2).
/// </summary>
/// <param name="Index">The Raft commit index.</param>
public sealed record LogPosition([property: JsonPropertyName("Term")] ulong Term, [property: JsonPropertyName("Index")] ulong Index)
{
    /// <summary>
    /// Returns the Raft log position of the leader, or null if no leader is observed. A leader is ignored if it reports a different etcd
    /// member list than <c>EtcdLive.Membership</c>.
    /// </summary>
    public static LogPosition? FromCluster(EtcdLive live)
    {
        var disagreeingIndexes = live.DivergentMemberLists.Select(list => list.Index);
        var agreeingVoters = live.Voters.Where(voter => !disagreeingIndexes.Contains(voter.Index));
        var statuses = agreeingVoters.Select(MemberHealth.GetStatus);
        var leaderStatus = statuses.FirstOrDefault(status =>
            status is { ServesLinearizableReads: true } && status.LeaderId == status.MemberId
        );
        return leaderStatus is null ? null : FromStatus(leaderStatus);
    }

    public static LogPosition FromStatus(EndpointStatus status) => new(status.RaftTerm, status.RaftIndex);

    public bool IsBehind(LogPosition other) => Term < other.Term || Index < other.Index;
}
