using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Drift.Ledger;

/// <summary>
/// Decides whether the drift in an object may be reverted now. The operator backs off if previous reverts failed, or if another field
/// manager keeps changing the object.
/// </summary>
internal sealed class RevertAttempts(DriftOptions options, TimeProvider time)
{
    /// <summary>
    /// The times at which each field was reverted within the last <see cref="DriftOptions.FightWindow"/>. The times come from the monotonic
    /// clock.
    /// </summary>
    private readonly Dictionary<(string Target, string Path), List<long>> _reverts = [];
    private readonly Dictionary<string, Failure> _failures = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Fight> _fights = new(StringComparer.Ordinal);

    /// <summary>Starts or clears each object's revert backoff, based on the differences in a new observation.</summary>
    public void Observe(IReadOnlyCollection<DriftFact> facts)
    {
        ForgetOldReverts();
        var drifted = facts.Select(fact => fact.Target).ToHashSet(StringComparer.Ordinal);
        foreach (var target in _failures.Keys.Where(target => !drifted.Contains(target)).ToList())
        {
            _failures.Remove(target);
        }

        // A conflicting field manager can change the object again shortly after a revert. The conflict therefore counts as resolved only if
        // the object has no drift and was not reverted recently.
        var reverted = _reverts.Keys.Select(where => where.Target).ToHashSet(StringComparer.Ordinal);
        foreach (var target in _fights.Keys.Where(target => !drifted.Contains(target) && !reverted.Contains(target)).ToList())
        {
            _fights.Remove(target);
        }

        foreach (var differences in facts.Where(fact => fact.Reverts).GroupBy(fact => fact.Target))
        {
            ObserveFight(differences.Key, mostReverts: differences.Max(fact => _reverts.GetValueOrDefault(fact.Where)?.Count ?? 0));
        }
    }

    /// <summary>Returns the reason and retry time of a postponed revert, or null if the object may be reverted now.</summary>
    public PostponedRevert? Postponed(DriftFact fact)
    {
        if (_fights.TryGetValue(fact.Target, out var fight) && IsWithin(fight.Pause, fight.Since))
        {
            return new(ActionOf(fact), $"retrying after {fight.Pause.TotalMinutes:0} min");
        }

        return _failures.TryGetValue(fact.Target, out var failure) && IsWithin(failure.Pause, failure.Since)
            ? new($"could not be reverted: {failure.Reason}", $"retrying after {failure.Pause.TotalSeconds:0} s")
            : null;
    }

    /// <summary>Records that an object was reverted.</summary>
    /// <param name="fields">The fields of the object that differed.</param>
    public void NoteRevert(string target, IEnumerable<(string Target, string Path)> fields)
    {
        _failures.Remove(target);
        if (_fights.TryGetValue(target, out var fight))
        {
            _fights[target] = fight with { WasTriedAgain = true };
        }

        var now = time.GetTimestamp();
        foreach (var field in fields)
        {
            if (!_reverts.TryGetValue(field, out var times))
            {
                _reverts[field] = times = [];
            }

            times.Add(now);
        }
    }

    /// <summary>Records a failed revert.</summary>
    /// <param name="reason">The cause of the failure. The text has no trailing period.</param>
    public void NoteFailure(string target, string reason)
    {
        var attempts = (_failures.GetValueOrDefault(target)?.Attempts ?? 0) + 1;
        _failures[target] = new(attempts, options.RevertRetry.After(attempts), time.GetTimestamp(), reason);
    }

    /// <summary>
    /// Starts a backoff if another field manager has changed an object too often. The backoff grows each time that the drift returns after
    /// another revert.
    /// </summary>
    /// <param name="mostReverts">The highest number of recent reverts among the fields that currently differ.</param>
    private void ObserveFight(string target, int mostReverts)
    {
        var fight = _fights.GetValueOrDefault(target);
        var begins = fight is null && mostReverts >= options.FightLimit;
        var goesOn = fight is { WasTriedAgain: true } && mostReverts > 0;
        if (begins || goesOn)
        {
            var attempts = (fight?.Attempts ?? 0) + 1;
            _fights[target] = new(attempts, options.FightRetry.After(attempts), time.GetTimestamp());
        }
    }

    private void ForgetOldReverts()
    {
        foreach (var (field, times) in _reverts.ToList())
        {
            times.RemoveAll(at => !IsWithin(options.FightWindow, at));
            if (times.Count == 0)
            {
                _reverts.Remove(field);
            }
        }
    }

    private string ActionOf(DriftFact fact)
    {
        var owner = fact.Actor is { } actor ? $"field manager {actor.Manager}" : "an unknown client";
        return $"revert postponed: the operator reverted this field {options.FightLimit} times within "
            + $"{options.FightWindow.TotalMinutes:0} min, and {owner} changed it again each time";
    }

    private bool IsWithin(TimeSpan period, long since) => time.GetElapsedTime(since) < period;

    private sealed record Failure(int Attempts, TimeSpan Pause, long Since, string Reason);

    private sealed record Fight(int Attempts, TimeSpan Pause, long Since)
    {
        /// <summary>True if the operator reverted the object again after the backoff expired.</summary>
        public bool WasTriedAgain { get; init; }
    }
}

/// <summary>A postponed revert.</summary>
/// <param name="Action">The reason for the delay, as shown in the status.</param>
/// <param name="When">The time of the next attempt, as shown in the status.</param>
internal sealed record PostponedRevert(string Action, string When);
