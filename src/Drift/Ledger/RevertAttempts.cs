using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Specs;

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
    private readonly BackoffTable<string, string> _failures = new(options.RevertRetry, time);

    /// <summary>The objects that another field manager keeps changing, each with the highest number of reverts of one field.</summary>
    private readonly BackoffTable<string, int> _fights = new(options.FightRetry, time);

    /// <summary>The objects in <see cref="_fights"/> that the operator reverted again after their backoff expired.</summary>
    private readonly HashSet<string> _retried = new(StringComparer.Ordinal);

    /// <summary>Starts or clears each object's revert backoff, based on the differences in a new observation.</summary>
    public void Observe(IReadOnlyCollection<DriftFact> facts)
    {
        ForgetOldReverts();
        var drifted = facts.Select(fact => fact.Target).ToHashSet(StringComparer.Ordinal);
        _failures.KeepOnly(drifted.Contains);

        // A conflicting field manager can change the object again shortly after a revert. The conflict therefore counts as resolved only if
        // the object has no drift and was not reverted recently.
        var reverted = _reverts.Keys.Select(where => where.Target).ToHashSet(StringComparer.Ordinal);
        _fights.KeepOnly(target => drifted.Contains(target) || reverted.Contains(target));
        _retried.RemoveWhere(target => _fights.FindLast(target) is null);

        foreach (var differences in facts.Where(fact => fact.Reverts).GroupBy(fact => fact.Target))
        {
            ObserveFight(differences.Key, mostReverts: differences.Max(fact => _reverts.GetValueOrDefault(fact.Where)?.Count ?? 0));
        }
    }

    /// <summary>Returns the reason and retry time of a postponed revert, or null if the object may be reverted now.</summary>
    public PostponedRevert? Postponed(DriftFact fact)
    {
        if (_fights.FindActive(fact.Target) is { } fight)
        {
            return new(ActionOf(fact), $"retrying after {fight.Delay.TotalMinutes:0} min");
        }

        return _failures.FindActive(fact.Target) is { } failure
            ? new($"could not be reverted: {failure.Reason}", $"retrying after {failure.Delay.TotalSeconds:0} s")
            : null;
    }

    /// <summary>Records that an object was reverted.</summary>
    /// <param name="fields">The fields of the object that differed.</param>
    public void NoteRevert(string target, IEnumerable<(string Target, string Path)> fields)
    {
        _failures.Reset(target);
        if (_fights.FindLast(target) is not null)
        {
            _retried.Add(target);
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
    public void NoteFailure(string target, string reason) => _failures.Record(target, reason);

    /// <summary>
    /// Starts a backoff if another field manager has changed an object too often. The backoff grows each time that the drift returns after
    /// another revert.
    /// </summary>
    /// <param name="mostReverts">The highest number of recent reverts among the fields that currently differ.</param>
    private void ObserveFight(string target, int mostReverts)
    {
        var begins = _fights.FindLast(target) is null && mostReverts >= options.FightLimit;
        var goesOn = _retried.Contains(target) && mostReverts > 0;
        if (begins || goesOn)
        {
            _fights.Record(target, mostReverts);
            _retried.Remove(target);
        }
    }

    private void ForgetOldReverts()
    {
        foreach (var (field, times) in _reverts.ToList())
        {
            times.RemoveAll(at => time.GetElapsedTime(at) >= options.FightWindow);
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
}

/// <summary>A postponed revert.</summary>
/// <param name="Action">The reason for the delay, as shown in the status.</param>
/// <param name="When">The time of the next attempt, as shown in the status.</param>
internal sealed record PostponedRevert(string Action, string When);
