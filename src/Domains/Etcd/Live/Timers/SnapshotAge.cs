namespace GitOpsOperator.Domains.Etcd.Live.Timers;

/// <summary>
/// Determines whether a verified snapshot is too old to serve as a rollback point. If a snapshot appears while the operator is running, its
/// age is measured from the moment it is first observed, not from its timestamp. Otherwise, clock skew or slow verification could make the
/// operator retake the snapshot indefinitely.
/// </summary>
internal sealed class SnapshotAge
{
    /// <summary>
    /// The maximum age of a snapshot that serves as the rollback point for a change. If the existing snapshot is older, the operator takes
    /// a new one.
    /// </summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(15);

    private bool _hasObserved;
    private DateTimeOffset? _takenAt;
    private DateTimeOffset? _ageStart;

    /// <param name="takenAt">The time at which the snapshot was taken. Null if there is no snapshot or the time is unknown.</param>
    public bool TrackWhetherTooOld(DateTimeOffset? takenAt, TimeProvider time)
    {
        var now = time.GetUtcNow();
        if (takenAt != _takenAt)
        {
            _takenAt = takenAt;
            _ageStart = _hasObserved ? now : takenAt;
        }

        _hasObserved = true;
        return takenAt is not null && now - _ageStart > MaxAge;
    }
}
