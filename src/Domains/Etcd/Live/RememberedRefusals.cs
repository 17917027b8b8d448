using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Remembers what Kubernetes or etcd has refused to do for a cluster, so that other steps come first until it is tried again. Pauses
/// between attempts grow. It is forgotten with the operator, and then tried once more.
/// </summary>
internal sealed class RememberedRefusals(Backoff retry, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Refusal<GrowthFault>> _growths = new(StringComparer.Ordinal);
    private readonly Dictionary<int, Refusal<DefragmentationFault>> _defragmentations = [];
    private readonly HashSet<int> _sets = [];
    private (string File, string Reason)? _snapshot;
    private (string Hash, Refusal<Blocker> Last)? _service;

    /// <summary>Notes that Kubernetes does not enlarge a volume.</summary>
    public void NoteGrowth(string claimUid, GrowthFault fault)
    {
        lock (_lock)
        {
            _growths[claimUid] = Again(_growths.GetValueOrDefault(claimUid), fault);
        }
    }

    /// <summary>Adds to a claim why its volume was not enlarged, until it is time to ask for that again.</summary>
    public ClaimLive? WithGrowthFault(ClaimLive? claim)
    {
        lock (_lock)
        {
            return claim is not null && _growths.TryGetValue(claim.Uid, out var last) && IsInForce(last)
                ? claim with
                {
                    GrowthFault = last.Why,
                }
                : claim;
        }
    }

    /// <summary>Notes that a member could not be defragmented.</summary>
    /// <param name="claim">The claim of the volume that it has.</param>
    public void NoteDefragmentation(int index, ClaimLive? claim, string reason)
    {
        lock (_lock)
        {
            var fault = new DefragmentationFault(claim?.Capacity ?? claim?.Size, reason);
            _defragmentations[index] = Again(_defragmentations.GetValueOrDefault(index), fault);
        }
    }

    /// <summary>
    /// Returns why a member could not be defragmented. Null if nothing is known to be in the way, or if its volume is another one by now.
    /// </summary>
    public string? FindDefragmentation(int index, ClaimLive? claim)
    {
        lock (_lock)
        {
            return
                _defragmentations.TryGetValue(index, out var last)
                && IsInForce(last)
                && Equals(last.Why.Capacity, claim?.Capacity ?? claim?.Size)
                ? last.Why.Reason
                : null;
        }
    }

    /// <summary>Notes that a snapshot that was asked for cannot be begun.</summary>
    public void NoteSnapshot(string file, string reason)
    {
        lock (_lock)
        {
            _snapshot = (file, reason);
        }
    }

    /// <summary>Whether the last snapshot that was asked for could not be begun, so that no claim was made for it.</summary>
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

    /// <summary>Returns why a snapshot that is asked for could not be begun. Null if nothing is known to be in the way.</summary>
    public string? FindSnapshot(string? file)
    {
        lock (_lock)
        {
            return _snapshot is { } last && last.File == file ? last.Reason : null;
        }
    }

    /// <summary>Notes that Kubernetes refuses the Service for clients.</summary>
    /// <param name="hash">Of the Service as it was to be.</param>
    public void NoteClientService(string hash, Blocker why)
    {
        lock (_lock)
        {
            _service = (hash, Again(_service is { } last && last.Hash == hash ? last.Last : null, why));
        }
    }

    /// <summary>Notes that Kubernetes has taken the Service for clients.</summary>
    public void ForgetClientService()
    {
        lock (_lock)
        {
            _service = null;
        }
    }

    /// <summary>Returns the refused Service for clients. Null if none is refused, or if it is time to try again.</summary>
    public RefusedService? FindClientService()
    {
        lock (_lock)
        {
            return _service is { } refused && IsInForce(refused.Last) ? new(refused.Hash, refused.Last.Why) : null;
        }
    }

    /// <summary>Notes that Kubernetes refuses to have a member's StatefulSet made again.</summary>
    public void NoteSet(int index)
    {
        lock (_lock)
        {
            _sets.Add(index);
        }
    }

    /// <summary>Returns whether a member's StatefulSet was refused, and none has been made since.</summary>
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

    /// <summary>Forgets all members but these.</summary>
    public void ForgetAllBut(IReadOnlySet<int> indexes)
    {
        lock (_lock)
        {
            _sets.IntersectWith(indexes);
            foreach (var gone in _defragmentations.Keys.Where(index => !indexes.Contains(index)).ToList())
            {
                _defragmentations.Remove(gone);
            }
        }
    }

    private Refusal<T> Again<T>(Refusal<T>? before, T why) => new(why, (before?.Attempts ?? 0) + 1, time.GetTimestamp());

    private bool IsInForce<T>(Refusal<T> last) => time.GetElapsedTime(last.Since) < retry.After(last.Attempts);

    /// <param name="Attempts">How often it was refused in a row.</param>
    private sealed record Refusal<T>(T Why, int Attempts, long Since);

    /// <param name="Capacity">Of the volume then. Null if it is not known.</param>
    private sealed record DefragmentationFault(Quantity? Capacity, string Reason);
}
