using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>Options for observing etcd clusters.</summary>
public sealed record EtcdObserverOptions
{
    /// <summary>
    /// The minimum value of <c>Settle</c>. etcd considers a peer connected only after 5 seconds and rejects membership changes before then.
    /// </summary>
    public static readonly TimeSpan MinSettle = TimeSpan.FromSeconds(5);

    private readonly TimeSpan _settle = TimeSpan.FromSeconds(10);

    /// <summary>The name that identifies this operator process as the writer of a cluster's record ConfigMap.</summary>
    public string Writer { get; init; } = RecordWriters.GenerateName();

    /// <summary>The time after which an unresponsive member may be considered lost. The default is 30 seconds.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The backoff before the operator adds another member after several consecutive failed joins. The backoff timer restarts when the
    /// operator restarts. The default is 5 minutes, doubling up to 1 hour.
    /// </summary>
    public Backoff JoinRetry { get; init; } = new(TimeSpan.FromMinutes(5), TimeSpan.FromHours(1));

    /// <summary>
    /// The backoff before the operator restarts a voter to restore a missing peer connection that blocks a new member. The default is 1
    /// minute, doubling after each restart.
    /// </summary>
    public Backoff Reconnect { get; init; } = new(TimeSpan.FromMinutes(1), TimeSpan.FromHours(1));

    /// <summary>The delay after a failed defragmentation. Default: 1 min, doubling up to 1 h.</summary>
    public Backoff DefragmentationRetry { get; init; } = new(TimeSpan.FromMinutes(1), TimeSpan.FromHours(1));

    /// <summary>
    /// The time for which a cluster must be stable before the next change. The default is 10 seconds, which is twice etcd's health
    /// interval.
    /// </summary>
    public TimeSpan Settle
    {
        get => _settle;
        init =>
            _settle =
                value >= MinSettle
                    ? value
                    : throw new ArgumentOutOfRangeException(
                        nameof(value),
                        value,
                        $"The settle time must be at least {MinSettle.TotalSeconds} s"
                    );
    }
}
