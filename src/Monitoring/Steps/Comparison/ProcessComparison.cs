namespace GitOpsOperator.Monitoring.Steps.Comparison;

/// <summary>Interprets the status that the server processes of a cluster report.</summary>
public abstract class ProcessComparison
{
    public abstract bool RunsPublishedFiles(ShardLive shard, ReplicaLive replica);

    /// <summary>Returns whether a server has read the published configuration but has not fully activated it yet.</summary>
    public virtual bool IsLoading(ShardLive shard, ReplicaLive replica) => false;

    /// <summary>Returns true if a running server can load the files without losing data.</summary>
    public virtual bool CanLoadSafely(ReplicaLive replica, ServerFiles files) => true;

    public virtual bool MayMountUnsafeFiles(ReplicaLive replica) => false;

    /// <summary>Returns true if a replica that loads the files drops no scrape target that only this replica scrapes.</summary>
    public virtual bool KeepsTargetsCovered(ShardLive shard, ReplicaLive replica, ServerFiles files) => true;

    /// <summary>Returns true if a replica is serving and has run long enough to cover for the other replicas in its shard.</summary>
    public virtual bool HasCaughtUp(ReplicaLive replica) => IsServing(replica) && replica.HasBeenReady && replica.Server!.HasSettled;

    /// <summary>Describes what a replica must still do before a peer may stop, as an infinitive clause, or returns null.</summary>
    public virtual string? DescribeLag(ReplicaLive replica) => null;

    /// <summary>Returns whether a replica is fully operational, so that the planner does not need to wait for it.</summary>
    public virtual bool IsOperational(ReplicaLive replica) => IsServing(replica);

    /// <summary>
    /// Returns a replica's availability. The server's own status takes precedence over Kubernetes readiness, which can be false because of
    /// a slow probe or another failing container.
    /// </summary>
    public static Availability GetAvailability(ReplicaLive replica) =>
        replica switch
        {
            { Terminating: true } => Availability.Down,
            { Server.Ready: true } => Availability.Serving,
            { Server: null, Ready: true } => Availability.Unresponsive,
            _ => Availability.Down,
        };

    /// <summary>Returns whether a replica is serving, regardless of its pod's readiness.</summary>
    public static bool IsServing(ReplicaLive replica) => replica is { Terminating: false, Server.Ready: true };

    public static bool IsReady(ReplicaLive replica) => IsServing(replica) && replica is { Ready: true, IsPodReady: true };
}
