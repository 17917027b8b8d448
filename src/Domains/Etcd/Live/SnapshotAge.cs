namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Makes the age of a verified snapshot a fact. One that appears between two looks is new, whatever its node's clock says and however long
/// it took to verify: else it would be taken again without end.
/// </summary>
internal sealed class SnapshotAge
{
    /// <summary>An older snapshot is taken again before the change that it is to precede.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(15);

    private bool _hasLooked;
    private DateTimeOffset? _taken;
    private DateTimeOffset? _since;

    /// <param name="taken">When the snapshot was taken. Null if there is none, or if that is not known.</param>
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
