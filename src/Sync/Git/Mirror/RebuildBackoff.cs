namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Limits how often a mirror is rebuilt. A corrupt remote produces a corrupt mirror on every fetch. Without this limit, any user who can
/// push or open a pull request could make the operator clone endlessly.
/// </summary>
internal sealed class RebuildBackoff(TimeProvider time)
{
    private static readonly Backoff Pause = new(TimeSpan.FromMinutes(2), TimeSpan.FromHours(2));

    private long? _lastRebuild;
    private int _rebuilds;

    public bool IsOver => Remaining <= TimeSpan.Zero;

    public TimeSpan Remaining =>
        _lastRebuild is { } lastRebuild ? Pause.GetDelay(_rebuilds) - time.GetElapsedTime(lastRebuild) : TimeSpan.Zero;

    public void Begin()
    {
        var isConsecutive = _lastRebuild is { } lastRebuild && time.GetElapsedTime(lastRebuild) <= 4 * Pause.Max;
        _rebuilds = isConsecutive ? _rebuilds + 1 : 1;
        _lastRebuild = time.GetTimestamp();
    }
}
