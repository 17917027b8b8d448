namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// <content>Simulates peer connectivity, leader election and log replication (https://raft.github.io/raft.pdf).</content>
/// </summary>
internal sealed partial class SimulatedEtcd
{
    /// <summary>
    /// The number of entries that a learner can catch up on in one step. A learner that is further behind needs several steps.
    /// </summary>
    private const int Part = 8;

    /// <summary>
    /// Returns whether two members can reach each other and share a history. A member that was restarted with <c>--force-new-cluster</c>
    /// has a different history.
    /// </summary>
    private bool Hear(SimulatedMember process, SimulatedMember other) =>
        process == other
        || Reach(process, other)
            && (process.Data.Last is null || other.Data.Last is null || process.Data.Last.IsForced == other.Data.Last.IsForced);

    private bool Reach(SimulatedMember process, SimulatedMember other) =>
        !process.IsStopped
        && !other.IsStopped
        && process.Data.ClusterId == other.Data.ClusterId
        && IsOpen(process.Index, other.Index)
        && IsOpen(other.Index, process.Index)
        && TrustEachOther(process, other);

    private bool IsOpen(int from, int to) => !_cuts.Contains((from, to));

    private bool IsConnected(SimulatedMember member, ConfiguredMember to) => FindProcess(to) is { } process && Hear(member, process);

    private SimulatedMember? FindProcess(ConfiguredMember member) =>
        _running.Values.FirstOrDefault(process => process.Data.Id == member.Id && process.PeerUrl == member.PeerUrl);

    /// <summary>A member that has restarted with a new URL counts its own vote, even if it has not applied the URL's update yet.</summary>
    private SimulatedMember? FindPeer(SimulatedMember self, ConfiguredMember member)
    {
        var isSelf = member.Id == self.Data.Id && self.Data.Last?.Members.Any(entry => entry.PeerUrl == self.PeerUrl) == true;
        return isSelf ? self : FindProcess(member);
    }

    private bool Confirms(SimulatedMember leader)
    {
        var voters = leader.Data.Members.Where(member => !member.IsLearner).ToArray();
        return IsMajority(
            voters.Count(voter => FindPeer(leader, voter) is { } process && Hear(leader, process) && process.Data.Term <= leader.Data.Term),
            voters.Length
        );
    }

    private void Campaign(SimulatedMember candidate)
    {
        if (candidate.Self is not { IsLearner: false } || candidate.Data.Last is null)
        {
            return;
        }

        var voters = candidate.Data.Members.Where(member => !member.IsLearner).ToArray();
        var votes = voters
            .Select(voter => FindPeer(candidate, voter))
            .OfType<SimulatedMember>()
            .Where(voter =>
                Hear(candidate, voter) && (voter == candidate || FindLeader(voter) is null) && !IsAhead(voter.Data, candidate.Data)
            )
            .ToArray();
        if (!IsMajority(votes.Length, voters.Length))
        {
            return;
        }

        var term = votes.Max(voter => voter.Data.Term) + 1;
        foreach (var voter in votes)
        {
            voter.Data.Term = term;
            voter.Leads = false;
            voter.LeaderId = candidate.Data.Id;
        }

        candidate.Leads = true;
        candidate.Data.Last = new(candidate.Data.Last, term, candidate.Data.Last.Members);
        Replicate(candidate);
    }

    private static bool IsAhead(MemberData voter, MemberData candidate) =>
        (voter.Last?.Term ?? 0, voter.Last?.Index ?? 0).CompareTo((candidate.Last!.Term, candidate.Last.Index)) > 0;

    /// <returns>Whether a majority of the voters has the leader's complete log.</returns>
    private bool Replicate(SimulatedMember leader)
    {
        var voters = 0;
        var have = new List<ulong>();
        foreach (var member in leader.Data.Members)
        {
            voters += member.IsLearner ? 0 : 1;
            if (FindPeer(leader, member) is not { } process || !Hear(leader, process))
            {
                continue;
            }

            if (process.Data.Term > leader.Data.Term)
            {
                leader.Leads = false;
                return false;
            }

            if (process != leader && random.Next(8) > 0)
            {
                Follow(process, leader, isComplete: !member.IsLearner);
            }

            if (!member.IsLearner && process.Data.Last == leader.Data.Last)
            {
                have.Add(member.Id);
            }
        }

        if (!IsMajority(have.Count, voters))
        {
            return false;
        }

        leader.Data.Committed = leader.Data.Last;
        Note(leader, have);
        foreach (var member in leader.Data.Members)
        {
            // A follower learns the commit index only from the leader's next message.
            if (FindProcess(member) is { } process && Hear(leader, process) && process.Data.Last == leader.Data.Last && random.Next(3) > 0)
            {
                process.Data.Committed = leader.Data.Committed;
            }
        }

        return true;
    }

    private static void Follow(SimulatedMember member, SimulatedMember leader, bool isComplete)
    {
        member.Leads = false;
        member.LeaderId = leader.Data.Id;
        member.Data.Term = leader.Data.Term;
        var has = member.Data.Last?.IsIn(leader.Data.Last) is true ? member.Data.Last.Index : 0;
        var all = leader.Data.Last!.Index;
        member.Data.Last = isComplete || all - has <= Part ? leader.Data.Last : LogEntry.At(leader.Data.Last, has + ((all - has) / 2));
        if (member.Data.Committed?.IsIn(member.Data.Last) is not true && member.Data.Committed is not null)
        {
            member.Data.Committed = member.Data.Last;
        }
    }

    private void Note(SimulatedMember leader, List<ulong> have)
    {
        if (Continues(leader.Data.Last))
        {
            Members = leader.Data.Last!.Members;

            // A member that has the complete log again has recovered from its data loss.
            Damaged.ExceptWith(have);
        }
        else if (!have.Exists(Damaged.Contains))
        {
            Forgotten ??= $"a majority of {leader} goes on without what was acknowledged up to {Acknowledged!.Index}";
        }
    }

    private bool Continues(LogEntry? log) => log is not { IsForced: true } && (Acknowledged is null || Acknowledged.IsIn(log));

    /// <summary>
    /// Stops removed members, which exit when a peer notifies them of the removal. A member that was restarted with
    /// <c>--force-new-cluster</c> treats all other members as removed.
    /// </summary>
    private void ExpelRemoved(SimulatedMember leader)
    {
        foreach (
            var removed in _running
                .Values.Where(process =>
                    process != leader
                    && Reach(leader, process)
                    && process.Data.Last is not null
                    && leader.Data.Members.All(member => member.Id != process.Data.Id)
                )
                .ToArray()
        )
        {
            _running.Remove(removed.Index);
        }
    }
}
