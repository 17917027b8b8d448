namespace GitOpsOperator.Reconcile.Serving;

/// <summary>
/// Limits the memory that the operator uses for responses from pods. The limit is needed because a pod can run any program, and the
/// operator queries all pods concurrently. Each team's service account has a memory quota for responses of normal size. A session is a
/// series of requests to one pod. Only one session at a time may exceed its account's quota. If several accounts need to exceed their
/// quotas, they are served in rotation.
/// </summary>
internal sealed class ResponseMemoryLimiter(TimeProvider time)
{
    /// <summary>The number of bytes that a session may always read immediately. These bytes do not count against a memory quota.</summary>
    public const int FreeBytes = 64 << 10;

    /// <summary>
    /// The maximum number of bytes that one session may use from the quota of its service account. This is several times the size of a
    /// large configuration.
    /// </summary>
    public const int MaxUsualBytes = 8 << 20;

    public const int ShareBytes = 2 * MaxUsualBytes;

    /// <summary>The maximum number of bytes that all service accounts together may use from their quotas.</summary>
    public const int AllSharesBytes = 8 * ShareBytes;

    /// <summary>The number of bytes that each account may use even if other accounts have exhausted <see cref="AllSharesBytes"/>.</summary>
    public const int GuaranteedBytes = 1 << 20;

    /// <summary>
    /// How long a session that exceeds its memory quota may be idle. After this time, the session is canceled if another service account is
    /// waiting for memory.
    /// </summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a session may exceed its memory quota, even if the session is active. After this time, the session is canceled if another
    /// service account is waiting for memory.
    /// </summary>
    public static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HashSet<Claim> _sharing = [];
    private readonly List<Claim> _waiting = [];

    /// <summary>For each service account, a sequence number that shows how recently the account was allowed to exceed its quota.</summary>
    private readonly Dictionary<string, long> _lastTurns = [];

    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Claim? _inTurn;
    private long _turnBegunAt;
    private long _lastReadAt;
    private long _turns;

    /// <summary>
    /// Waits until a session may hold the specified total number of bytes in memory. The caller must release the reservation even if the
    /// wait is canceled.
    /// </summary>
    public async Task GrowAsync(Claim claim, long bytes, CancellationToken cancellationToken)
    {
        while (bytes > FreeBytes && !TryGrow(claim, bytes, out var changed))
        {
            await Task.WhenAny(changed, Task.Delay(RecheckInterval, time, cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    public void Release(Claim claim)
    {
        lock (_gate)
        {
            var wasSharing = _sharing.Remove(claim);
            var wasWaiting = _waiting.Remove(claim);
            var hadTurn = _inTurn == claim;
            if (hadTurn)
            {
                _inTurn = null;
            }

            if (wasSharing || wasWaiting || hadTurn)
            {
                WakeWaiting();
            }
        }
    }

    /// <param name="changed">A task that completes when a retry may succeed.</param>
    private bool TryGrow(Claim claim, long bytes, out Task changed)
    {
        lock (_gate)
        {
            changed = _changed.Task;
            if (_inTurn == claim || TryTakeShare(claim, bytes) || TryTakeTurn(claim))
            {
                _lastReadAt = _inTurn == claim ? time.GetTimestamp() : _lastReadAt;
                StopWaiting(claim);
                return true;
            }

            if (_inTurn is { } other && other.Account != claim.Account && IsTurnOver())
            {
                // Cancel asynchronously, because the cancellation callbacks must not run inside the lock.
                _ = other.Session.CancelAsync();
            }

            return false;
        }
    }

    private bool IsTurnOver() => time.GetElapsedTime(_lastReadAt) >= LongestPause || time.GetElapsedTime(_turnBegunAt) >= LongestTurn;

    private bool TryTakeShare(Claim claim, long bytes)
    {
        var ofOthers = _sharing.Where(other => other != claim && other.Account == claim.Account).Sum(other => other.Bytes);
        var ofAll = _sharing.Where(other => other != claim).Sum(other => other.Bytes);
        var isAllTaken = ofOthers + bytes > GuaranteedBytes && ofAll + bytes > AllSharesBytes;
        if (bytes > MaxUsualBytes || ofOthers + bytes > ShareBytes || isAllTaken)
        {
            return false;
        }

        claim.Bytes = bytes;
        _sharing.Add(claim);
        return true;
    }

    /// <summary>
    /// Queues the session for permission to exceed its memory quota. Returns true if the permission is granted. Only one session at a time
    /// can have this permission. Among the waiting service accounts, the least recently served account is next.
    /// </summary>
    private bool TryTakeTurn(Claim claim)
    {
        if (!_waiting.Contains(claim))
        {
            _waiting.Add(claim);
        }

        if (_inTurn is not null || _waiting.MinBy(one => _lastTurns.GetValueOrDefault(one.Account)) != claim)
        {
            return false;
        }

        _sharing.Remove(claim);
        _inTurn = claim;
        _turnBegunAt = time.GetTimestamp();
        _lastTurns[claim.Account] = ++_turns;
        return true;
    }

    private void StopWaiting(Claim claim)
    {
        if (_waiting.Remove(claim))
        {
            WakeWaiting();
        }
    }

    private void WakeWaiting()
    {
        _changed.SetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>The memory reservation of one session.</summary>
    /// <param name="session">
    /// The token source that cancels the session. Dispose of the token source only after releasing the reservation.
    /// </param>
    public sealed class Claim(string account, CancellationTokenSource session)
    {
        public string Account => account;

        public CancellationTokenSource Session => session;

        /// <summary>The number of bytes that this reservation uses from the quota of its service account.</summary>
        public long Bytes { get; set; }
    }
}
