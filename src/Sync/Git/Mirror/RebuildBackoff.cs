using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Limits how often a mirror is rebuilt. A corrupt remote produces a corrupt mirror on every fetch. Without this limit, any user who can
/// push or open a pull request could make the operator clone endlessly.
/// </summary>
internal sealed class RebuildBackoff(TimeProvider time)
{
    private static readonly Backoff Pause = new(TimeSpan.FromMinutes(2), TimeSpan.FromHours(2));

    private long? _last;
    private int _rebuilds;

    public bool IsOver => Left <= TimeSpan.Zero;

    public TimeSpan Left => _last is { } last ? Pause.After(_rebuilds) - time.GetElapsedTime(last) : TimeSpan.Zero;

    /// <summary>
    /// Starts the waiting period before the next rebuild. The period doubles with each consecutive rebuild, and resets after a long time
    /// without rebuilds.
    /// </summary>
    public void Begin()
    {
        var isInARow = _last is { } last && time.GetElapsedTime(last) <= 4 * Pause.Max;
        _rebuilds = isInARow ? _rebuilds + 1 : 1;
        _last = time.GetTimestamp();
    }
}
