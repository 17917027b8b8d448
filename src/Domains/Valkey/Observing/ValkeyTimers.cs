using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Adds the facts about one cluster that need more than one observation.</summary>
internal sealed class ValkeyTimers(TimeProvider time, TimeSpan settle, TimeSpan grace)
{
    /// <summary>A copy can wait for another one, or fail and start again. This limit covers all attempts, or a restore.</summary>
    private static readonly TimeSpan SynchronizationLimit = TimeSpan.FromMinutes(30);

    /// <summary>Expiring keys let some writes succeed, so a primary counts as full until it has rejected none for this period.</summary>
    private static readonly TimeSpan MemoryErrorPeriod = TimeSpan.FromSeconds(45);

    private readonly Lock _lock = new();
    private readonly ConditionTimer<string> _timer = new();
    private readonly Dictionary<int, MemberLive> _lastResponses = [];
    private long? _lastMemoryErrorAt;
    private string? _lastUid;
    private int? _lastAhead;

    public ValkeyLive Apply(ValkeyLive live)
    {
        lock (_lock)
        {
            _lastUid = live.Record?.Uid ?? _lastUid;
            _lastAhead = (live with { LastAhead = _lastAhead }).IsPrimaryAhead ? live.Primary.Index : null;
            var lastPrimary = _lastResponses.GetValueOrDefault(live.Primary.Index)?.Server;
            var cached = live with { Slots = [.. live.Slots.Select(UseCachedResponse)] };
            var primary = MarkIfFull(cached.Primary.Server, lastPrimary);
            var timed = live with
            {
                LastUid = _lastUid,
                LastAhead = _lastAhead,
                IsSettled =
                    _timer.Measure("settled", ComputeFingerprint(cached), time) >= settle && cached.Members.SequenceEqual(live.Members),
                Slots = [.. live.Slots.Zip(cached.Slots, AddTimedFacts)],
            };
            return timed.WithMember(live.Primary.Index, member => member with { Server = member.Server is null ? null : primary });

            MemberLive AddTimedFacts(MemberLive member, MemberLive known) =>
                member with
                {
                    IsOverdue = MeasureFailures(cached, known) && known == member,
                    IsBrieflyUnresponsive = MeasureSilence(member) < live.Record?.Spec.FailoverDelay,
                };
        }
    }

    /// <summary>Replaces the timers for a command, which observes only once. The pods show since when they have not been ready.</summary>
    public static ValkeyLive Estimate(ValkeyLive live, DateTime graceStart) =>
        live with
        {
            IsSettled = true,
            IsEstimate = true,

            // The operator may reach a source that the command cannot.
            Source = (live.Source.State, Error: null),
            Slots =
            [
                .. from member in live.Slots
                select member with
                {
                    IsBrieflyUnresponsive = member is { Server: null, Pod.IsReady: true },
                    IsOverdue =
                        member.IsOverdue || (HasFailed(live, member) && (member.Pod is null || member.Pod.UnreadySince <= graceStart)),
                },
            ],
        };

    private static bool HasFailed(ValkeyLive live, MemberLive member) =>
        member.Server switch
        {
            null => live.Objects.ContainsKey(ObjectId.ForMember(member.Index)) && member.Pod is not { IsRestoring: true },
            { Follows: ServerState.ImportedServer, IsLinked: false, IsCopying: false, IsLoading: false } => live.Source.State
                is not { HasForked: true },
            _ => live.IsStalled(member) && (!LacksLink(live, member) || IsPrimaryCutOff(live)),
        };

    /// <summary>Returns true if writes fail and the replicas cannot be waiting for a copy or a rewrite.</summary>
    private static bool IsPrimaryCutOff(ValkeyLive live) =>
        live is { IsPrimaryAlone: true, Primary.Server.HasForked: false }
        && !live.Replicas.Any(member => member.Server is { IsCopying: true } or { IsLoading: true });

    private static bool LacksLink(ValkeyLive live, MemberLive member) =>
        member.Server is { IsPrimary: false, HasContact: false } server
        && (live.HasPrimary || server.Follows == ServerState.ImportedServer);

    /// <returns>True if the member is overdue.</returns>
    private bool MeasureFailures(ValkeyLive live, MemberLive member)
    {
        // Kubernetes replaces a pod that the kubelet rejects at once, so a new pod is a new attempt only when its server has started.
        var template = live.FindTemplate(member);
        var attempt = member.Pod is { HasNeverStarted: false } started ? started.Uid : template;
        var failure = HasFailed(live, member) ? $"{attempt} {member.Server is null}" : null;
        var timeWithFailure = _timer.Measure($"failure {member.Index}", failure, time);
        var awaitsData = LacksLink(live, member) || member.Pod is { IsRestoring: true };
        var timeWithoutData = _timer.Measure($"data {member.Index}", awaitsData ? member.Pod?.Uid : null, time);

        // A server that is killed while it loads interrupts the failure with each attempt.
        var timeUnready = _timer.Measure($"unready {member.Index}", member.Pod is { IsReady: true } ? null : template, time);
        var keepsCrashing = timeUnready >= grace && member.Pod is { IsRunning: false, IsTerminating: false, HasNeverStarted: false };
        return timeWithFailure >= grace || keepsCrashing || timeWithoutData >= SynchronizationLimit;
    }

    /// <summary>
    /// Fills in the last response during a short silence, so that a slow server does not restart the timers forever. Until it responds
    /// again, the cluster is not settled and the member is not overdue.
    /// </summary>
    private MemberLive UseCachedResponse(MemberLive member)
    {
        if (MeasureSilence(member) < settle && _lastResponses.TryGetValue(member.Index, out var last) && last.Pod?.Uid == member.Pod!.Uid)
        {
            return member with { Server = last.Server };
        }

        return _lastResponses[member.Index] = member;
    }

    private TimeSpan? MeasureSilence(MemberLive member) =>
        _timer.Measure($"silence {member.Index}", member is { Server: null, Pod.IsRunning: true } ? member.Pod.Uid : null, time);

    private ServerState? MarkIfFull(ServerState? primary, ServerState? lastPrimary)
    {
        if ((primary?.RunId, primary?.Follows, primary?.Settings) != (lastPrimary?.RunId, lastPrimary?.Follows, lastPrimary?.Settings))
        {
            _lastMemoryErrorAt = null;
        }
        else if (primary?.MemoryErrors > lastPrimary?.MemoryErrors)
        {
            _lastMemoryErrorAt = time.GetTimestamp();
        }

        return _lastMemoryErrorAt is { } errorAt && time.GetElapsedTime(errorAt) < MemoryErrorPeriod
            ? primary! with
            {
                IsFull = true,
            }
            : primary;
    }

    /// <summary>Includes the operation, so that a failed switchover is not repeated immediately.</summary>
    private static string ComputeFingerprint(ValkeyLive live) =>
        live.Record?.Operation
        + string.Concat(live.Members.Select(member => (member.Server?.RunId, member.Server?.Follows, member.Server?.HasContact)));
}
