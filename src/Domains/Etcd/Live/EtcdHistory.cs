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
    private readonly Dictionary<int, MemberSilenceTimer> _silences = [];
    private readonly Dictionary<int, string?> _templates = [];
    private readonly Dictionary<ulong, long> _foreignSilences = [];
    private readonly SemaphoreSlim _turn = new(1, 1);
    private GoneRecord? _lastRecord;
    private (V1ConfigMap From, EtcdRecord? Record, string? Fault)? _read;
    private (int Failed, long Since) _joins;
    private (int Index, long Since)? _addition;

    /// <summary>Who has written the record, one after the other.</summary>
    public required RecordWriters Writers { get; init; }

    /// <summary>What could not be done for the cluster lately.</summary>
    public required RememberedRefusals Refusals { get; init; }

    public PodHistory Pods { get; } = new();

    public SettleTimer Settling { get; } = new();

    /// <summary>How old the snapshot is that was kept last.</summary>
    public SnapshotAge Kept { get; } = new();

    /// <summary>How old the snapshot is that was restored.</summary>
    public SnapshotAge Restored { get; } = new();

    /// <summary>Addresses of the members of a cluster that is taken over, as in <see cref="ForeignMemberQueries"/>.</summary>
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

        return silence.RecordSilentObservation(run, grace, now, time);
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

    public void ForgetAllBut(IReadOnlySet<int> indexes)
    {
        Refusals.ForgetAllBut(indexes);
        Pods.ForgetAllBut(indexes);
        int[] known = [.. _silences.Keys, .. _templates.Keys];
        foreach (var gone in known.Where(index => !indexes.Contains(index)))
        {
            _silences.Remove(gone);
            _templates.Remove(gone);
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
}
