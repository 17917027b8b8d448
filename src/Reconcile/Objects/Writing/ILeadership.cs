namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>
/// Reports whether this operator replica is the leader. Only the leader may make changes. Check leadership immediately before each change,
/// because a process can be suspended at any time and resume after another replica has taken over.
/// </summary>
public interface ILeadership
{
    /// <summary>
    /// True if a change that this replica sends now will arrive before another replica can become the leader. Reading this property makes
    /// no network call.
    /// </summary>
    bool IsLeader { get; }
}

public static class Leadership
{
    /// <summary>
    /// An implementation that always reports this replica as the leader. Used by a single operator that runs without leader election. If
    /// two operators run by mistake, the only protection is the compare-and-swap on each cluster's record ConfigMap.
    /// </summary>
    public static ILeadership Unconditional { get; } = new AlwaysLeader();

    /// <exception cref="LeadershipLostException">This replica is not the leader, or its leadership is uncertain.</exception>
    public static void EnsureLeader(this ILeadership leadership)
    {
        if (!leadership.IsLeader)
        {
            throw new LeadershipLostException();
        }
    }

    private sealed class AlwaysLeader : ILeadership
    {
        public bool IsLeader => true;
    }
}

/// <summary>Thrown instead of sending a change when this replica is not the leader or its leadership is uncertain.</summary>
public sealed class LeadershipLostException()
    : Exception("this operator replica cannot confirm that it holds the leader lease. Only the leader makes changes");
