using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Drift.Ledger;

/// <summary>
/// Decides whether the drift in an object may be reverted now. The operator backs off if previous reverts failed, or if another field
/// manager keeps changing the object.
/// </summary>
internal sealed class RevertAttempts(DriftOptions options, TimeProvider time)
{
    /// <summary>
    /// The times at which each field was reverted within the last <see cref="DriftOptions.ConflictWindow"/>. The times come from the
    /// monotonic clock.
    /// </summary>
    private readonly Dictionary<(string Target, string Path), List<long>> _revertTimesByField = [];
    private readonly BackoffTable<string, string> _failures = new(options.RevertRetry, time);

    /// <summary>The objects that another field manager keeps changing, each with the highest number of reverts of one field.</summary>
    private readonly BackoffTable<string, int> _conflicts = new(options.ConflictRetry, time);

    /// <summary>The objects in <see cref="_conflicts"/> that the operator reverted again after their backoff expired.</summary>
    private readonly HashSet<string> _retriedTargets = new(StringComparer.Ordinal);

    /// <summary>Starts or clears each object's revert backoff, based on the differences in a new observation.</summary>
    public void UpdateBackoffs(IReadOnlyCollection<DriftFact> facts)
    {
        ForgetOldReverts();
        var driftedTargets = facts.Select(fact => fact.Target).ToHashSet(StringComparer.Ordinal);
        _failures.KeepOnly(driftedTargets.Contains);

        // A conflicting field manager can change the object again shortly after a revert. The conflict therefore counts as resolved only if
        // the object has no drift and was not reverted recently.
        var revertedTargets = _revertTimesByField.Keys.Select(key => key.Target).ToHashSet(StringComparer.Ordinal);
        _conflicts.KeepOnly(target => driftedTargets.Contains(target) || revertedTargets.Contains(target));
        _retriedTargets.RemoveWhere(target => _conflicts.FindLastFailure(target) is null);

        foreach (var targetFacts in facts.Where(fact => fact.Reverts).GroupBy(fact => fact.Target))
        {
            var maxRevertCount = targetFacts.Max(fact => _revertTimesByField.GetValueOrDefault(fact.FieldKey)?.Count ?? 0);
            StartBackoffIfConflicting(target: targetFacts.Key, maxRevertCount);
        }
    }

    /// <summary>Returns the reason and retry time of a postponed revert, or null if the object may be reverted now.</summary>
    public PostponedRevert? FindPostponement(DriftFact fact)
    {
        if (_conflicts.FindActiveBackoff(fact.Target) is { } conflict)
        {
            return new(DescribeConflict(fact), $"retrying after {conflict.Delay.TotalMinutes:0} min");
        }

        return _failures.FindActiveBackoff(fact.Target) is { } failure
            ? new($"could not be reverted: {failure.Reason}", $"retrying after {failure.Delay.TotalSeconds:0} s")
            : null;
    }

    /// <param name="fields">The fields of the object that differed.</param>
    public void RecordRevert(string target, IEnumerable<(string Target, string Path)> fields)
    {
        _failures.Reset(target);
        if (_conflicts.FindLastFailure(target) is not null)
        {
            _retriedTargets.Add(target);
        }

        var now = time.GetTimestamp();
        foreach (var field in fields)
        {
            _revertTimesByField.TryAdd(field, []);
            _revertTimesByField[field].Add(now);
        }
    }

    /// <param name="reason">The cause of the failure. The text has no trailing period.</param>
    public void RecordFailure(string target, string reason) => _failures.RecordFailure(target, reason);

    /// <summary>
    /// Starts a backoff if another field manager has changed an object too often. The backoff grows each time that the drift returns after
    /// another revert.
    /// </summary>
    /// <param name="maxRevertCount">The highest number of recent reverts among the fields that currently differ.</param>
    private void StartBackoffIfConflicting(string target, int maxRevertCount)
    {
        var isNewConflict = _conflicts.FindLastFailure(target) is null && maxRevertCount >= options.ConflictLimit;
        var isRecurringConflict = _retriedTargets.Contains(target) && maxRevertCount > 0;
        if (isNewConflict || isRecurringConflict)
        {
            _conflicts.RecordFailure(target, maxRevertCount);
            _retriedTargets.Remove(target);
        }
    }

    private void ForgetOldReverts()
    {
        foreach (var (field, times) in _revertTimesByField.ToList())
        {
            times.RemoveAll(revertedAt => time.GetElapsedTime(revertedAt) >= options.ConflictWindow);
            if (times.Count == 0)
            {
                _revertTimesByField.Remove(field);
            }
        }
    }

    private string DescribeConflict(DriftFact fact)
    {
        var owner = fact.Actor is { } actor ? $"field manager {actor.Manager}" : "an unknown client";
        return $"revert postponed: the operator reverted this field {options.ConflictLimit} times within "
            + $"{options.ConflictWindow.TotalMinutes:0} min, and {owner} changed it again each time";
    }
}

/// <param name="Action">The reason for the delay, as shown in the status.</param>
/// <param name="When">The time of the next attempt, as shown in the status.</param>
internal sealed record PostponedRevert(string Action, string When);
