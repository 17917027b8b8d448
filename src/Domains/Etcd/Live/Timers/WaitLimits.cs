using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Domains.Etcd.Live.Timers;

/// <summary>The time limits for the waits of one cluster.</summary>
/// <param name="Grace">How long a member may be unresponsive after it has started.</param>
/// <param name="DatabaseBytes">The size of the database that a starting member has to load.</param>
internal readonly record struct WaitLimits(TimeSpan Grace, long DatabaseBytes)
{
    public static readonly TimeSpan Provisioning = PodLimits.Provisioning;

    /// <summary>A new member writes the database to disk and then reads it, which takes about a third of this time at 125 MB/s.</summary>
    private const long LoadedBytesPerSecond = 20 << 20;

    private const long MaxLoadSeconds = 3600;

    /// <summary>
    /// How long a starting member may be unresponsive. etcd answers no request, not even Status, until it has received and loaded the whole
    /// database.
    /// </summary>
    public TimeSpan Startup => Grace + TimeSpan.FromSeconds(Math.Min(DatabaseBytes / LoadedBytesPerSecond, MaxLoadSeconds));

    /// <summary>How long a snapshot or restore pod may run. The limit allows one second for each mebibyte.</summary>
    public TimeSpan ToolPod => Provisioning + Grace + TimeSpan.FromSeconds(Math.Min(DatabaseBytes >> 20, int.MaxValue));

    /// <summary>The limits for a member that is being defragmented, and therefore answers no request.</summary>
    public WaitLimits ExtendForDefragmentation() => this with { Grace = Grace + EtcdEndpoint.LongDeadline };
}
