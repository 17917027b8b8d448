using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Remembers the operations that Kubernetes or etcd rejected for a cluster, so that the operator can run other steps until a retry is due.
/// The retry delay grows with each attempt. This state is held in memory, so a restarted operator retries without waiting.
/// </summary>
internal sealed class RememberedRefusals(Backoff retry, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly BackoffTable<string, GrowthFault> _growths = new(retry, time);
    private readonly BackoffTable<int, DefragmentationFailure> _defragmentations = new(retry, time);

    /// <summary>The rejection of the client Service, by the hash of the desired Service. The table has at most one entry.</summary>
    private readonly BackoffTable<string, Blocker> _services = new(retry, time);
    private readonly HashSet<int> _sets = [];
    private (string File, string Reason)? _snapshot;
    private volatile string? _serviceHash;

    /// <summary>Records a failed volume expansion.</summary>
    public void NoteGrowth(string claimUid, GrowthFault fault) => _growths.Record(claimUid, fault);

    /// <summary>Adds the last expansion error to a PVC's state, unless a retry is due.</summary>
    public ClaimLive? WithExpansionError(ClaimLive? claim) =>
        claim is not null && _growths.FindActive(claim.Uid) is { } last ? claim with { GrowthFault = last.Reason } : claim;

    /// <summary>Records a failed defragmentation.</summary>
    /// <param name="claim">The member's current PVC.</param>
    public void NoteDefragmentation(int index, ClaimLive? claim, string reason) =>
        _defragmentations.Record(index, new(claim?.Capacity ?? claim?.Size, reason));

    /// <summary>
    /// Returns the reason why a member could not be defragmented. Returns null if no error is known or a retry is due. Also returns null if
    /// the volume's capacity changed after the failure.
    /// </summary>
    public string? FindDefragmentation(int index, ClaimLive? claim) =>
        _defragmentations.FindActive(index)?.Reason is { } last && Equals(last.Capacity, claim?.Capacity ?? claim?.Size)
            ? last.Reason
            : null;

    /// <summary>Records that a requested snapshot could not be started.</summary>
    public void NoteSnapshot(string file, string reason)
    {
        lock (_lock)
        {
            _snapshot = (file, reason);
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
                return _snapshot is not null;
            }
        }
    }

    /// <summary>Returns the reason why a requested snapshot could not be started, or null if there is no known error.</summary>
    public string? FindSnapshot(string? file)
    {
        lock (_lock)
        {
            return _snapshot is { } last && last.File == file ? last.Reason : null;
        }
    }

    /// <summary>Records that Kubernetes rejected the client Service.</summary>
    /// <param name="hash">The hash of the desired Service.</param>
    public void NoteClientService(string hash, Blocker why)
    {
        _services.KeepOnly(other => other == hash);
        _services.Record(hash, why);
        _serviceHash = hash;
    }

    /// <summary>Clears the recorded error after Kubernetes has accepted the client Service.</summary>
    public void ForgetClientService() => _services.KeepOnly(_ => false);

    /// <summary>
    /// Returns the rejection of the client Service by Kubernetes. Returns null if the Service was not rejected or a retry is due.
    /// </summary>
    public RefusedService? FindClientService() =>
        _serviceHash is { } hash && _services.FindActive(hash) is { } last ? new(hash, last.Reason) : null;

    /// <summary>Records that Kubernetes rejected the attempt to recreate a member's StatefulSet.</summary>
    public void NoteSet(int index)
    {
        lock (_lock)
        {
            _sets.Add(index);
        }
    }

    /// <summary>Returns true if Kubernetes rejected a member's StatefulSet and the StatefulSet is still missing.</summary>
    public bool IsSetRefused(int index, StatefulSetLive? set)
    {
        lock (_lock)
        {
            if (set is not null)
            {
                _sets.Remove(index);
            }

            return _sets.Contains(index);
        }
    }

    /// <summary>Discards the recorded errors of all members except the specified ones.</summary>
    public void ForgetAllBut(IReadOnlySet<int> indexes)
    {
        lock (_lock)
        {
            _sets.IntersectWith(indexes);
        }

        _defragmentations.KeepOnly(indexes.Contains);
    }

    /// <param name="Capacity">The volume's capacity at the time of the failure, or null if it is unknown.</param>
    private sealed record DefragmentationFailure(Quantity? Capacity, string Reason);
}
