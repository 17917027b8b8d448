using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// What has to be remembered of one cluster between looks so that time becomes facts. It is kept in memory and measured on the monotonic
/// clock: losing it, or a jump of the wall clock, can only lengthen a wait.
/// </summary>
#pragma warning disable CA1001 // A semaphore whose wait handle is never taken holds nothing that would have to be disposed of.
internal sealed class EtcdHistory
#pragma warning restore CA1001
{
    private readonly Dictionary<int, EtcdSilence> _silences = [];
    private readonly Dictionary<int, string?> _templates = [];
    private readonly Dictionary<int, (string PodUid, int Restarts)> _sealedDuring = [];
    private readonly Dictionary<int, (string PodUid, long Since)> _ending = [];
    private readonly Dictionary<int, long> _missing = [];
    private readonly Dictionary<string, (string PodUid, long Since)> _waiting = [];
    private readonly Dictionary<ulong, long> _foreignSilences = [];
    private readonly SemaphoreSlim _turn = new(1, 1);
    private string? _fingerprint;
    private GoneRecord? _lastRecord;
    private (V1ConfigMap From, EtcdRecord? Record, string? Fault)? _read;
    private (int Failed, long Since) _joins;
    private long _unchangedSince;
    private (int Index, long Since)? _addition;

    /// <summary>Who has written the record, one after the other.</summary>
    public required RecordWriters Writers { get; init; }

    /// <summary>What could not be done for the cluster lately.</summary>
    public required RememberedRefusals Refusals { get; init; }

    /// <summary>How old the snapshot is that was kept last.</summary>
    public SnapshotAge Kept { get; } = new();

    /// <summary>How old the snapshot is that was restored.</summary>
    public SnapshotAge Restored { get; } = new();

    /// <summary>Addresses of the members of a cluster that is taken over, as in <see cref="ForeignQuestions"/>.</summary>
    public Dictionary<ulong, string> ForeignAddresses { get; } = [];

    /// <summary>What etcd said last of its users; null where it was not asked.</summary>
    public AuthLive? Auth { get; set; }

    /// <summary>
    /// The etcd cluster that has said so: of another one, such as one that was restored, the count of changes may be the same.
    /// </summary>
    public ulong? AuthOf { get; set; }

    /// <summary>The Secrets of others as they were last read. Null if the document names none.</summary>
    public OutsideSecrets? Outside { get; set; }

    /// <summary>URLs of the members that were asked at the last look.</summary>
    public HashSet<string> Urls { get; set; } = [];

    /// <summary>
    /// Looks of a cluster follow each other: a plan that is made beside its loop must not mix its answers into the loop's.
    /// </summary>
    public async Task<T> InTurnAsync<T>(Func<Task<T>> look, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            return await look();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>As <see cref="EtcdRecordJson.Read"/>. What the watch has is never changed, so each version of it is read once.</summary>
    public (EtcdRecord? Record, string? Fault) Read(V1ConfigMap configMap)
    {
        if (_read is not var (from, record, fault) || from != configMap)
        {
            (record, fault) = EtcdRecordJson.Read(configMap);
            _read = (configMap, record, fault);
        }

        return (record, fault);
    }

    /// <returns>What was there before, where there is no record any more.</returns>
    public GoneRecord? RecordGone(EtcdRecord? record)
    {
        if (record is null)
        {
            return _lastRecord;
        }

        _lastRecord = new(record.Incarnation, record.NextIndex)
        {
            Whole = record is { Hibernates: true } or { Deleted: not null } or { Successor: not null } or { Former: not null }
                ? record
                : null,
        };
        return null;
    }

    /// <summary>Makes the time that a member has been silent a fact.</summary>
    /// <param name="run">What it runs in; null while Kubernetes does not run it.</param>
    /// <param name="answer">Null where it did not answer.</param>
    public EndpointLive Evaluate(int index, EndpointLive? answer, EtcdRun? run, TimeSpan grace, TimeProvider time)
    {
        if (answer is not null)
        {
            _silences.Remove(index);
            return answer;
        }

        var now = time.GetTimestamp();
        if (!_silences.TryGetValue(index, out var silence))
        {
            _silences[index] = silence = new(run, now);
        }

        return silence.Look(run, grace, now, time);
    }

    /// <summary>
    /// Forgets how long a member has been silent where its StatefulSet is another one than at the last look: what is made anew has the
    /// whole time to answer.
    /// </summary>
    public void NoteTemplate(int index, StatefulSetLive? set)
    {
        if (_templates.TryGetValue(index, out var before) && before != set?.SpecHash)
        {
            _silences.Remove(index);
        }

        _templates[index] = set?.SpecHash;
    }

    /// <summary>The same for members of a cluster that is taken over, of which nothing is known but what they answer.</summary>
    public ImportLive Evaluate(ImportLive import, TimeSpan grace, TimeProvider time) =>
        import with
        {
            Members = [.. import.Members.Select(member => Evaluate(member, grace, time))],
        };

    private ForeignMemberLive Evaluate(ForeignMemberLive member, TimeSpan grace, TimeProvider time)
    {
        if (member.Endpoint is not EndpointLive.Unreachable)
        {
            _foreignSilences.Remove(member.Id);
            return member;
        }

        var now = time.GetTimestamp();
        if (!_foreignSilences.TryGetValue(member.Id, out var since))
        {
            _foreignSilences[member.Id] = since = now;
        }

        return member with
        {
            Endpoint = new EndpointLive.Unreachable(time.GetElapsedTime(since, now) > grace),
        };
    }

    /// <summary>
    /// Whether the member's container was started after its boot was found sealed: no clock of a node tells that for certain. The one
    /// that was there at that look may have been started before, so it does not count.
    /// </summary>
    public bool IsStartedSealed(int index, BootLive? boot, PodLive? pod)
    {
        if (boot is not { Sealed: true })
        {
            _sealedDuring.Remove(index);
            return false;
        }

        if (!_sealedDuring.TryGetValue(index, out var then))
        {
            _sealedDuring[index] = then = (pod?.Uid ?? "", pod?.Restarts ?? 0);
        }

        return pod is not null && (pod.Uid != then.PodUid || pod.Restarts > then.Restarts);
    }

    /// <summary>
    /// Whether a member's pod ought to have ended long ago. It counts from when it was first seen that it was told to: by whose clock that
    /// was, and what this machine's says, does not matter.
    /// </summary>
    public bool IsStuck(int index, PodLive pod, TimeProvider time)
    {
        if (pod.EndsWithin is not { } within)
        {
            _ending.Remove(index);
            return false;
        }

        var now = time.GetTimestamp();
        if (!_ending.TryGetValue(index, out var ending) || ending.PodUid != pod.Uid)
        {
            _ending[index] = ending = (pod.Uid, now);
        }

        return time.GetElapsedTime(ending.Since, now) > within;
    }

    /// <summary>Whether a StatefulSet has had no pod for longer than it takes to make one.</summary>
    public bool IsPodMissing(MemberLive member, TimeSpan settle, TimeProvider time)
    {
        if (member is not { StatefulSet.Terminating: false, Pod: null })
        {
            _missing.Remove(member.Index);
            return false;
        }

        var now = time.GetTimestamp();
        if (!_missing.TryGetValue(member.Index, out var since))
        {
            _missing[member.Index] = since = now;
        }

        return time.GetElapsedTime(since, now) >= settle;
    }

    /// <summary>
    /// Makes it a fact that Kubernetes has not run such a pod, or has not ended it, for longer than the grace period, as far as was seen.
    /// </summary>
    public SnapshotLive? WithPatience(string name, SnapshotLive? pod, TimeSpan grace, TimeProvider time)
    {
        if (pod is not ({ Uid: var uid } and ({ WaitingReason: not null } or { Terminating: true })))
        {
            _waiting.Remove(name);
            return pod;
        }

        var now = time.GetTimestamp();
        if (!_waiting.TryGetValue(name, out var waiting) || waiting.PodUid != uid)
        {
            _waiting[name] = waiting = (uid, now);
        }

        return pod with
        {
            CannotStart = time.GetElapsedTime(waiting.Since, now) >= grace,
        };
    }

    public void ForgetAllBut(IReadOnlySet<int> indexes)
    {
        Refusals.ForgetAllBut(indexes);
        int[] known = [.. _silences.Keys, .. _templates.Keys, .. _sealedDuring.Keys, .. _ending.Keys, .. _missing.Keys];
        foreach (var gone in known.Where(index => !indexes.Contains(index)))
        {
            _missing.Remove(gone);
            _silences.Remove(gone);
            _templates.Remove(gone);
            _sealedDuring.Remove(gone);
            _ending.Remove(gone);
        }
    }

    /// <summary>Whether another member is due after those that failed to join. Each further one that fails begins the next pause.</summary>
    public bool IsJoinDue(int failed, Backoff retry, TimeProvider time)
    {
        var now = time.GetTimestamp();
        if (failed != _joins.Failed)
        {
            _joins = (failed, now);
        }

        var paused = failed - EtcdRecord.JoinsBeforePause + 1;
        return paused > 0 && time.GetElapsedTime(_joins.Since, now) >= retry.After(paused);
    }

    /// <returns>
    /// How long a new member has been announced that etcd does not list, though every voter answers and nothing changes; null where that is
    /// not so.
    /// </returns>
    public TimeSpan? AdditionPendingFor(EtcdLive live, TimeProvider time)
    {
        if (
            live is not { Settled: true, Record.Intent: EtcdIntent.Add { Index: var index } }
            || live.Members.Any(member => member.Index == index)
            || !live.Voters.All(MemberHealth.IsHealthyVoter)
        )
        {
            _addition = null;
            return null;
        }

        var now = time.GetTimestamp();
        if (_addition is not { } addition || addition.Index != index)
        {
            _addition = addition = (index, now);
        }

        return time.GetElapsedTime(addition.Since, now);
    }

    /// <returns>What is left of the settle time; null where it is over.</returns>
    public TimeSpan? SettlesIn(EtcdLive live, TimeSpan settle, TimeProvider time)
    {
        var now = time.GetTimestamp();
        var fingerprint = Fingerprint(live);
        if (fingerprint != _fingerprint)
        {
            _fingerprint = fingerprint;
            _unchangedSince = now;
        }

        return settle - time.GetElapsedTime(_unchangedSince, now) is { Ticks: > 0 } left ? left : null;
    }

    /// <summary>Membership, leader and health. Sizes and indexes of the log change all the time and mean nothing here.</summary>
    private static string Fingerprint(EtcdLive live)
    {
        var entries = live.Membership?.Entries.OrderBy(entry => entry.Id).Select(entry => $"{entry.Id:x}{(entry.IsLearner ? "L" : "V")}");
        var members = live
            .Members.Select(member => Health($"{member.Index}", member.Endpoint))
            .Concat(live.ForeignVoters.Select(member => Health($"{member.Id:x}", member.Endpoint)));
        var others = live.OtherLists.Select(other => $"{other.Index}:{Ids(other.List)}");
        return $"{live.Membership?.ClusterId:x} {string.Join(',', entries ?? ["unknown"])} | {string.Join(';', members)} | "
            + $"{string.Join(';', others)}";

        static string Health(string who, EndpointLive endpoint) =>
            endpoint switch
            {
                EndpointLive.Reachable { Status: var status } =>
                    $"{who}:{status.ClusterId:x}/{status.MemberId:x} {status.LeaderId:x}@{status.RaftTerm} {status.LinearizableRead}",
                EndpointLive.Closed => $"{who}:{endpoint}",
                _ => $"{who}:silent",
            };

        static string Ids(MembershipLive? list) =>
            list is null ? "unknown" : string.Join(',', list.Entries.Select(entry => entry.Id).Order());
    }
}
