namespace GitOpsOperator.Reconcile.Writing;

/// <summary>
/// The leadership among replicas of the operator. Only the leader may change anything. It is checked right before each change, since a
/// process can be suspended at any moment and continue after another has taken over.
/// </summary>
public interface ILeadership
{
    /// <summary>Whether a change that is sent now arrives before another replica may act. Makes no call.</summary>
    bool IsLeader { get; }
}

/// <summary>Creates and checks leadership.</summary>
public static class Leadership
{
    /// <summary>
    /// Leadership of a single operator without election. If two run by mistake, only the record's compare-and-swap protects the clusters.
    /// </summary>
    public static ILeadership Unconditional { get; } = new Always();

    /// <exception cref="LeadershipLostException">This replica is not the leader, or not certain to be.</exception>
    public static void EnsureLeader(this ILeadership leadership)
    {
        if (!leadership.IsLeader)
        {
            throw new LeadershipLostException();
        }
    }

    private sealed class Always : ILeadership
    {
        public bool IsLeader => true;
    }
}

/// <summary>This replica is not the leader, or not certain to be. Nothing was sent.</summary>
public sealed class LeadershipLostException()
    : Exception("this operator does not hold the lease for certain, so it changes nothing; the holder of the lease is active");
