using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Valkey.Live.Observing;

/// <summary>Adds the facts about one cluster that need more than one observation.</summary>
internal sealed class ValkeyTimers(TimeProvider time, TimeSpan settlePeriod, TimeSpan gracePeriod)
{
    /// <summary>A copy can wait for another one, or fail and start again. This limit covers all attempts, or a restore.</summary>
    private static readonly TimeSpan SynchronizationLimit = TimeSpan.FromMinutes(30);

    /// <summary>Expiring keys let some writes succeed, so a primary counts as full until it has rejected none for this period.</summary>
    private static readonly TimeSpan MemoryErrorPeriod = TimeSpan.FromSeconds(45);

    /// <summary>CoreDNS usually caches an address for 30 seconds.</summary>
    private static readonly TimeSpan OldAddressLifetime = TimeSpan.FromSeconds(45);

    private readonly Lock _lock = new();
    private readonly ConditionTimer<string> _timer = new();
    private readonly Dictionary<int, MemberLive> _lastResponses = [];
    private long? _lastMemoryErrorAt;
    private string? _lastUid;
    private int? _lastAheadPrimaryIndex;
    private (string? PodUid, ServerSettings Settings)? _lastSettings;

    public ValkeyLive AddTimedFacts(ValkeyLive live)
    {
        lock (_lock)
        {
            _lastUid = live.Record?.Uid ?? _lastUid;
            var isPrimaryAhead = (live with { LastAhead = _lastAheadPrimaryIndex }).IsPrimaryAhead;
            _lastAheadPrimaryIndex = isPrimaryAhead ? live.Primary.Index : null;
            var lastPrimaryServer = _lastResponses.GetValueOrDefault(live.Primary.Index)?.Server;
            var cachedLive = live with { Slots = [.. live.Slots.Select(CacheOrRestoreResponse)] };
            TrackMemoryErrors(cachedLive.Primary.Server, lastPrimaryServer);
            var primaryServer = MarkFullAfterRecentMemoryError(cachedLive.Primary.Server);
            var timeUnchanged = _timer.ObserveAndGetDuration("settled", ComputeFingerprint(cachedLive), time);
            var primaryAge = _timer.ObserveAndGetDuration("primary", cachedLive.HasPrimary ? primaryServer!.RunId : null, time);
            var timedLive = live with
            {
                HasNewPrimary = primaryAge < OldAddressLifetime,
                LastPrimarySettings = TrackSettings(live.Primary),
                LastUid = _lastUid,
                LastAhead = _lastAheadPrimaryIndex,
                IsSettled = timeUnchanged >= settlePeriod && cachedLive.Members.SequenceEqual(live.Members),
                Slots = [.. live.Slots.Select((member, index) => AddTimedMemberFacts(member, cachedLive.Slots[index], cachedLive))],
            };
            return timedLive.WithMember(live.Primary.Index, member =>
                member with
                {
                    Server = member.Server is null ? null : primaryServer,
                }
            );
        }
    }

    private MemberLive AddTimedMemberFacts(MemberLive member, MemberLive cachedMember, ValkeyLive cachedLive)
    {
        var isOverdue = UpdateTimersAndCheckOverdue(cachedLive, cachedMember);
        var hasFreshResponse = cachedMember == member;
        return member with
        {
            IsOverdue = isOverdue && hasFreshResponse,
            IsBrieflyUnresponsive = TrackTimeWithoutResponse(member) < cachedLive.Record?.Spec.FailoverDelay,
        };
    }

    /// <summary>Replaces the timers for a command, which observes only once. The pods show since when they have not been ready.</summary>
    public static ValkeyLive EstimateTimedFacts(ValkeyLive live, DateTime graceStart) =>
        live with
        {
            IsSettled = true,
            IsEstimate = true,

            // The operator may reach a source that the command cannot.
            Source = (live.Source.State, Error: null),
            Slots = [.. live.Slots.Select(member => EstimateMemberFacts(live, member, graceStart))],
        };

    private static MemberLive EstimateMemberFacts(ValkeyLive live, MemberLive member, DateTime graceStart)
    {
        var isUnreadyBeyondGrace = member.Pod is null || member.Pod.UnreadySince <= graceStart;
        var hasLastingFailure = isUnreadyBeyondGrace && HasFailed(live, member);
        return member with
        {
            IsBrieflyUnresponsive = member is { Server: null, Pod.IsReady: true },
            IsOverdue = member.IsOverdue || hasLastingFailure,
        };
    }

    private static bool HasFailed(ValkeyLive live, MemberLive member)
    {
        if (member.Server is null)
        {
            return live.Objects.ContainsKey(ObjectId.ForMember(member.Index)) && member.Pod is not { IsRestoring: true };
        }

        var isImportIdle = member.Server is { Follows: ServerState.ImportedServer, IsLinked: false, IsCopying: false, IsLoading: false };
        if (isImportIdle)
        {
            return live.Source.State is not { HasForked: true };
        }

        var mayAwaitCopy = LacksLink(live, member) && !IsPrimaryCutOff(live);
        return live.IsStalled(member) && !mayAwaitCopy;
    }

    /// <summary>Returns true if writes fail and the replicas cannot be waiting for a copy or a rewrite.</summary>
    private static bool IsPrimaryCutOff(ValkeyLive live) =>
        live is { IsPrimaryAlone: true, Primary.Server.HasForked: false }
        && !live.Replicas.Any(member => member.Server is { IsCopying: true } or { IsLoading: true });

    private static bool LacksLink(ValkeyLive live, MemberLive member) =>
        member.Server is { IsPrimary: false, HasContact: false } server
        && (live.HasPrimary || server.Follows == ServerState.ImportedServer);

    /// <returns>True if the member is overdue.</returns>
    private bool UpdateTimersAndCheckOverdue(ValkeyLive live, MemberLive member)
    {
        // Kubernetes replaces a pod that the kubelet rejects at once, so a new pod is a new attempt only when its server has started.
        var templateHash = live.FindTemplateHash(member);
        var attemptId = member.Pod is { HasNeverStarted: false } startedPod ? startedPod.Uid : templateHash;
        var failureId = HasFailed(live, member) ? $"{attemptId} {member.Server is null}" : null;
        var timeWithFailure = _timer.ObserveAndGetDuration($"failure {member.Index}", failureId, time);
        var awaitsData = LacksLink(live, member) || member.Pod is { IsRestoring: true };
        var timeWithoutData = _timer.ObserveAndGetDuration($"data {member.Index}", awaitsData ? member.Pod?.Uid : null, time);

        // A server that is killed while it loads interrupts the failure with each attempt.
        var timeUnready = _timer.ObserveAndGetDuration(
            $"unready {member.Index}",
            member.Pod is { IsReady: true } ? null : templateHash,
            time
        );
        var keepsCrashing = timeUnready >= gracePeriod && member.Pod is { IsRunning: false, IsTerminating: false, HasNeverStarted: false };
        return timeWithFailure >= gracePeriod || keepsCrashing || timeWithoutData >= SynchronizationLimit;
    }

    /// <summary>
    /// Fills in the last response during a short silence, so that a slow server does not restart the timers forever. Until it responds
    /// again, the cluster is not settled and the member is not overdue.
    /// </summary>
    private MemberLive CacheOrRestoreResponse(MemberLive member)
    {
        var isBrieflyUnresponsive = TrackTimeWithoutResponse(member) < settlePeriod;
        if (
            isBrieflyUnresponsive
            && _lastResponses.TryGetValue(member.Index, out var lastResponse)
            && lastResponse.Pod?.Uid == member.Pod?.Uid
        )
        {
            return member with { Server = lastResponse.Server };
        }

        _lastResponses[member.Index] = member;
        return member;
    }

    private TimeSpan? TrackTimeWithoutResponse(MemberLive member) =>
        _timer.ObserveAndGetDuration(
            $"silence {member.Index}",
            member is { Server: null, Pod.IsRunning: true } ? member.Pod.Uid : null,
            time
        );

    private ServerSettings? TrackSettings(MemberLive primary)
    {
        _lastSettings = primary.Server?.Settings is { } settings ? (primary.Pod?.Uid, settings) : _lastSettings;
        return _lastSettings is var (podUid, lastSettings) && podUid == primary.Pod?.Uid ? lastSettings : null;
    }

    private void TrackMemoryErrors(ServerState? primary, ServerState? lastPrimary)
    {
        var hasPrimaryChanged =
            primary?.RunId != lastPrimary?.RunId || primary?.Follows != lastPrimary?.Follows || primary?.Settings != lastPrimary?.Settings;
        if (hasPrimaryChanged)
        {
            _lastMemoryErrorAt = null;
        }
        else if (primary?.MemoryErrors > lastPrimary?.MemoryErrors)
        {
            _lastMemoryErrorAt = time.GetTimestamp();
        }
    }

    private ServerState? MarkFullAfterRecentMemoryError(ServerState? primary)
    {
        var hasRecentMemoryError = _lastMemoryErrorAt is { } errorAt && time.GetElapsedTime(errorAt) < MemoryErrorPeriod;
        return primary is not null && hasRecentMemoryError ? primary with { IsFull = true } : primary;
    }

    /// <summary>Includes the operation, so that a failed switchover is not repeated immediately.</summary>
    private static string ComputeFingerprint(ValkeyLive live) =>
        live.Record?.Operation
        + string.Concat(live.Members.Select(member => (member.Server?.RunId, member.Server?.Follows, member.Server?.HasContact)));
}
