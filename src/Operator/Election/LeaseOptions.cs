namespace GitOpsOperator.Operator.Election;

/// <param name="Identity">
/// The holder identity. It is unique to this process, even across restarts in the same pod, so a Lease with this identity was written by
/// this process.
/// </param>
/// <param name="Duration">
/// How long the Lease must remain unchanged before another replica takes over. Each replica measures this time on its own monotonic clock.
/// </param>
/// <param name="RenewDeadline">
/// How long the holder remains active after sending its last successful renewal. The rest of <paramref name="Duration"/> is a safety margin
/// in which the holder's last requests can complete.
/// </param>
/// <param name="RetryPeriod">How often a candidate polls the Lease.</param>
internal sealed record LeaseOptions(
    string Namespace,
    string Name,
    string Identity,
    TimeSpan Duration,
    TimeSpan RenewDeadline,
    TimeSpan RetryPeriod
)
{
    /// <summary>
    /// The minimum gap between the renew deadline and the Lease's expiry. Requests to managed etcd clusters have a 2-second timeout, so the
    /// gap lets them finish before another replica takes over.
    /// </summary>
    public static readonly TimeSpan MinMargin = TimeSpan.FromSeconds(3);

    /// <summary>
    /// True if several processes hold the Lease under one identity. A shared Lease is never released. It expires when the last process
    /// stops renewing it.
    /// </summary>
    public bool IsShared { get; init; }

    /// <summary>The namespace of this process's pod, or null if the process does not run in a pod.</summary>
    public string? PodNamespace { get; init; }

    /// <summary>The interval between renewals. It allows three renewals to fail before the holder must stop making changes.</summary>
    public TimeSpan RenewInterval => RenewDeadline / 4;

    /// <summary>
    /// The retry interval after a failed renewal. It is shorter than the regular interval because the holder is about to lose leadership.
    /// </summary>
    public TimeSpan RenewRetryInterval => RenewDeadline / 10;

    public TimeSpan CallTimeout => RenewDeadline / 4;
}
