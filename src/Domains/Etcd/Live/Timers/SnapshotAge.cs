namespace GitOpsOperator.Domains.Etcd.Live;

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
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(15);

    private bool _hasLooked;
    private DateTimeOffset? _taken;
    private DateTimeOffset? _since;

    /// <param name="taken">The time at which the snapshot was taken. Null if there is no snapshot or the time is unknown.</param>
    public bool IsOld(DateTimeOffset? taken, TimeProvider time)
    {
        var now = time.GetUtcNow();
        if (taken != _taken)
        {
            _taken = taken;
            _since = _hasLooked ? now : taken;
        }

        _hasLooked = true;
        return taken is not null && now - _since > Recent;
    }
}
