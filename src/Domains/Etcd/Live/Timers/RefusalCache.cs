using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Remembers the operations that Kubernetes or etcd rejected for a cluster, so that the operator can run other steps until a retry is due.
/// The retry delay grows with each attempt. This state is held in memory, so a restarted operator retries without waiting.
/// </summary>
internal sealed class RefusalCache(Backoff retry, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly BackoffTable<string, ExpansionError> _expansions = new(retry, time);
    private readonly BackoffTable<int, DefragmentationFailure> _defragmentations = new(retry, time);

    /// <summary>The rejection of the client Service, by the hash of the desired Service. The table has at most one entry.</summary>
    private readonly BackoffTable<string, Blocker> _serviceRefusals = new(retry, time);
    private readonly HashSet<int> _indexesWithRefusedSet = [];
    private (string File, string Reason)? _snapshotRefusal;
    private volatile string? _serviceHash;

    public void RecordExpansionError(string claimUid, ExpansionError error) => _expansions.RecordFailure(claimUid, error);

    /// <summary>Adds the last expansion error to a PVC's state, unless a retry is due.</summary>
    public ClaimLive? WithExpansionError(ClaimLive? claim) =>
        claim is not null && _expansions.FindActiveBackoff(claim.Uid) is { } refusal
            ? claim with
            {
                ExpansionError = refusal.Reason,
            }
            : claim;

    public void RecordDefragmentationError(int memberIndex, ClaimLive? claim, string reason) =>
        _defragmentations.RecordFailure(memberIndex, new(claim?.Capacity ?? claim?.Size, reason));

    /// <summary>
    /// Returns the reason why a member could not be defragmented. Returns null if no error is known or a retry is due. Also returns null if
    /// the volume's capacity changed after the failure.
    /// </summary>
    public string? FindDefragmentationError(int memberIndex, ClaimLive? claim)
    {
        if (_defragmentations.FindActiveBackoff(memberIndex)?.Reason is not { } failure)
        {
            return null;
        }

        var currentCapacity = claim?.Capacity ?? claim?.Size;
        return Equals(failure.Capacity, currentCapacity) ? failure.Message : null;
    }

    public void RecordSnapshotError(string file, string reason)
    {
        lock (_lock)
        {
            _snapshotRefusal = (file, reason);
        }
    }

    /// <summary>
    /// True if a requested snapshot could not be started. The operator does not create the snapshot PVC for such a request.
    /// </summary>
    public bool IsSnapshotRefused
    {
        get
        {
            lock (_lock)
            {
                return _snapshotRefusal is not null;
            }
        }
    }

    public string? FindSnapshotError(string? file)
    {
        lock (_lock)
        {
            return _snapshotRefusal is { } refusal && refusal.File == file ? refusal.Reason : null;
        }
    }

    public void ReplaceServiceRefusal(string hash, Blocker blocker)
    {
        _serviceRefusals.KeepOnly(recordedHash => recordedHash == hash);
        _serviceRefusals.RecordFailure(hash, blocker);
        _serviceHash = hash;
    }

    public void ClearServiceRefusal() => _serviceRefusals.KeepOnly(_ => false);

    /// <summary>
    /// Returns the rejection of the client Service by Kubernetes. Returns null if the Service was not rejected or a retry is due.
    /// </summary>
    public RefusedService? FindServiceRefusal() =>
        _serviceHash is { } hash && _serviceRefusals.FindActiveBackoff(hash) is { } refusal ? new(hash, refusal.Reason) : null;

    public void RecordStatefulSetRefusal(int memberIndex)
    {
        lock (_lock)
        {
            _indexesWithRefusedSet.Add(memberIndex);
        }
    }

    public bool TrackWhetherStatefulSetIsRefused(int memberIndex, StatefulSetLive? statefulSet)
    {
        lock (_lock)
        {
            if (statefulSet is not null)
            {
                _indexesWithRefusedSet.Remove(memberIndex);
            }

            return _indexesWithRefusedSet.Contains(memberIndex);
        }
    }

    public void ForgetAllBut(IReadOnlySet<int> indexes)
    {
        lock (_lock)
        {
            _indexesWithRefusedSet.IntersectWith(indexes);
        }

        _defragmentations.KeepOnly(indexes.Contains);
    }

    /// <param name="Capacity">The volume's capacity at the time of the failure, or null if it is unknown.</param>
    private sealed record DefragmentationFailure(Quantity? Capacity, string Message);
}
