namespace GitOpsOperator.Bench;

/// <summary>
/// A manually advanced clock that keeps its timers in a priority queue. <c>FakeTimeProvider</c> scans all timers whenever one fires, which
/// would noticeably inflate the measured cost of 1,000 idle clusters.
/// </summary>
internal sealed class TurnedClock(DateTimeOffset start) : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly PriorityQueue<(Timer Timer, int Setting), long> _due = new();
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => start.AddTicks(GetTimestamp());

    public override long GetTimestamp() => Interlocked.Read(ref _ticks);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    public void Advance(TimeSpan time)
    {
        var until = _ticks + time.Ticks;
        while (TakeDue(until) is { } timer)
        {
            timer.Fire();
        }

        Interlocked.Exchange(ref _ticks, until);
    }

    private Timer? TakeDue(long until)
    {
        lock (_lock)
        {
            while (_due.TryPeek(out var next, out var due) && due <= until)
            {
                _due.Dequeue();
                if (next.Timer.Take(next.Setting))
                {
                    Interlocked.Exchange(ref _ticks, Math.Max(_ticks, due));
                    return next.Timer;
                }
            }

            return null;
        }
    }

    private sealed class Timer(TurnedClock clock, Action fire) : ITimer
    {
        private TimeSpan _period;

        /// <summary>Increases with each call to <c>Change</c>. Queue entries with an older value are ignored.</summary>
        private int _setting;

        public Action Fire => fire;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._lock)
            {
                (_period, _setting) = (period, _setting + 1);
                if (dueTime >= TimeSpan.Zero)
                {
                    clock._due.Enqueue((this, _setting), clock._ticks + dueTime.Ticks);
                }

                return true;
            }
        }

        public bool Take(int setting)
        {
            if (setting != _setting)
            {
                return false;
            }

            if (_period > TimeSpan.Zero)
            {
                Change(_period, _period);
            }

            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
