namespace GitOpsOperator.Reconcile.Serving;

/// <summary>
/// Shares out the memory for answers of pods. A pod may run any program, and all pods are asked at the same time. Each team's account has
/// a share for answers of a usual size. What does not fit there is read by one session at a time, and the accounts take turns.
/// </summary>
internal sealed class AnswerMemory(TimeProvider time)
{
    /// <summary>A session that has read no more than this is not counted, and never waits.</summary>
    public const int FreeBytes = 64 << 10;

    /// <summary>The most that one session takes of its account's share: several times a large configuration.</summary>
    public const int MaxUsualBytes = 8 << 20;

    public const int ShareBytes = 2 * MaxUsualBytes;

    /// <summary>The most that all accounts take of their shares together.</summary>
    public const int AllSharesBytes = 8 * ShareBytes;

    /// <summary>What an account has of its share although others have taken <see cref="AllSharesBytes"/>.</summary>
    public const int GuaranteedBytes = 1 << 20;

    /// <summary>How long a session that reads nothing may keep the turn from another account.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(5);

    /// <summary>How long any session may keep the turn from another account.</summary>
    public static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HashSet<Claim> _sharing = [];
    private readonly List<Claim> _waiting = [];

    /// <summary>The number of each account's last turn.</summary>
    private readonly Dictionary<string, long> _lastTurns = [];

    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Claim? _inTurn;
    private long _turnBegunAt;
    private long _lastReadAt;
    private long _turns;

    /// <summary>Waits until a session may keep so many bytes in all. Release the claim also if the wait is cancelled.</summary>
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

    /// <param name="changed">Completes when it is worth trying again.</param>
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
                // Its callbacks must not run inside the lock.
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

    /// <summary>Joins the queue, and takes the turn if it is free and no waiting account has been without it for longer.</summary>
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

    /// <summary>What one session keeps in memory.</summary>
    /// <param name="session">Ends the session. It may be disposed only after the claim is released.</param>
    public sealed class Claim(string account, CancellationTokenSource session)
    {
        public string Account => account;

        public CancellationTokenSource Session => session;

        /// <summary>What it has of its account's share.</summary>
        public long Bytes { get; set; }
    }
}
