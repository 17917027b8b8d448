using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>A member as recorded in the Raft log. <paramref name="Name"/> is empty until the member's first start.</summary>
internal sealed record ConfiguredMember(ulong Id, string PeerUrl, string Name, bool IsLearner);

/// <summary>A Raft log entry with a link to its predecessor. Two logs that contain the same entry are identical up to that entry.</summary>
/// <param name="members">The cluster's members after this entry is applied.</param>
/// <param name="forced">Whether <c>--force-new-cluster</c> created the entry without the agreement of a quorum.</param>
internal sealed class LogEntry(LogEntry? before, ulong term, ImmutableArray<ConfiguredMember> members, bool forced = false)
{
    public LogEntry? Before { get; } = before;

    public int Index { get; } = (before?.Index ?? 0) + 1;

    public ulong Term { get; } = term;

    public ImmutableArray<ConfiguredMember> Members { get; } = members;

    /// <summary>Whether the entry belongs to a history that was started with <c>--force-new-cluster</c>.</summary>
    public bool IsForced { get; } = forced || before is { IsForced: true };

    public bool IsIn(LogEntry? log) => ReferenceEquals(At(log, Index), this);

    /// <summary>Returns the log entry at an index, or null if the log is shorter.</summary>
    public static LogEntry? At(LogEntry? log, int index)
    {
        while (log is not null && log.Index > index)
        {
            log = log.Before;
        }

        return log?.Index == index ? log : null;
    }
}

/// <summary>The data on a member's volume.</summary>
internal sealed class MemberData
{
    public required ulong ClusterId { get; init; }

    public required ulong Id { get; init; }

    /// <summary>
    /// The highest term that the member has seen. The member has already voted in this term and rejects votes for earlier terms.
    /// </summary>
    public ulong Term { get; set; }

    public LogEntry? Last { get; set; }

    public LogEntry? Committed { get; set; }

    /// <summary>
    /// The minor version of the storage format. Older releases cannot start on this data. Null until etcd 3.6 or later has used the data.
    /// </summary>
    public int? Minor { get; set; }

    /// <summary>The member list at the time when this member joined. The list applies until the member has a committed log entry.</summary>
    public ImmutableArray<ConfiguredMember> Joined { get; init; } = [];

    public ImmutableArray<ConfiguredMember> Members => Committed?.Members ?? Joined;

    /// <summary>The snapshot from which the data was restored, or null if the member bootstrapped or joined its cluster.</summary>
    public SimulatedSnapshot? Restored { get; init; }

    public MemberData Copy() => (MemberData)MemberwiseClone();
}
