using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Keeps copies from being fetched anew again and again: what a remote itself has damaged arrives damaged each time, and whoever may push
/// or propose could have the operator clone for ever.
/// </summary>
internal sealed class RebuildPause(TimeProvider time)
{
    private static readonly Backoff Pause = new(TimeSpan.FromMinutes(2), TimeSpan.FromHours(2));

    private long? _last;
    private int _rebuilds;

    public bool IsOver => Left <= TimeSpan.Zero;

    public TimeSpan Left => _last is { } last ? Pause.After(_rebuilds) - time.GetElapsedTime(last) : TimeSpan.Zero;

    /// <summary>Begins a pause twice as long as the one before, unless that was long ago.</summary>
    public void Begin()
    {
        var isInARow = _last is { } last && time.GetElapsedTime(last) <= 4 * Pause.Max;
        _rebuilds = isInARow ? _rebuilds + 1 : 1;
        _last = time.GetTimestamp();
    }
}
