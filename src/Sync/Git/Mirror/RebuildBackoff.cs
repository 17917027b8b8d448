using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Limits how often a mirror is rebuilt. A corrupt remote produces a corrupt mirror on every fetch. Without this limit, any user who can
/// push or open a pull request could make the operator clone endlessly.
/// </summary>
internal sealed class RebuildBackoff(TimeProvider time)
{
    private static readonly Backoff Pause = new(TimeSpan.FromMinutes(2), TimeSpan.FromHours(2));

    private long? _lastRebuildTimestamp;
    private int _consecutiveRebuildCount;

    public bool IsOver => Remaining <= TimeSpan.Zero;

    public TimeSpan Remaining =>
        _lastRebuildTimestamp is { } lastRebuild
            ? Pause.GetDelay(_consecutiveRebuildCount) - time.GetElapsedTime(lastRebuild)
            : TimeSpan.Zero;

    public void RecordRebuildAttempt()
    {
        var isConsecutive = _lastRebuildTimestamp is { } lastRebuild && time.GetElapsedTime(lastRebuild) <= 4 * Pause.Max;
        _consecutiveRebuildCount = isConsecutive ? _consecutiveRebuildCount + 1 : 1;
        _lastRebuildTimestamp = time.GetTimestamp();
    }
}
