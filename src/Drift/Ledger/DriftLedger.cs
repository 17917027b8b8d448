using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Drift.Ledger;

/// <summary>
/// Tracks one cluster's drift across observations, including when each difference was first seen and how often it was reverted. The data is
/// held in memory and resets when the operator restarts. Only <see cref="Entries"/> is thread-safe.
/// </summary>
public sealed class DriftLedger(DriftOptions options, TimeProvider time)
{
    private readonly Dictionary<EntryKey, DateTimeOffset> _firstSeen = [];

    /// <summary>
    /// The time when each difference was resolved. The times come from the monotonic clock, so a resolved entry expires on schedule even if
    /// the system clock is set back.
    /// </summary>
    private readonly Dictionary<EntryKey, long> _resolvedSince = [];
    private readonly RevertAttempts _attempts = new(options, time);
    private volatile EntryList _entries = new([]);

    /// <summary>The entries to report, which are the current differences and the recently resolved differences.</summary>
    public ImmutableArray<DriftEntry> Entries => _entries.Value;

    /// <summary>
    /// Records the differences from a new observation and returns them. If the operator postpones reverting a difference, that difference
    /// is returned with <c>Reverts</c> set to false.
    /// </summary>
    public ImmutableArray<DriftFact> RecordObservation(ImmutableArray<DriftFact> facts)
    {
        var now = time.GetUtcNow();
        var currentKeys = facts.Select(EntryKey.From).ToHashSet();
        var unverified = ListUnverified(facts, currentKeys);
        currentKeys.UnionWith(unverified.Select(entry => EntryKey.From(entry.Fact)));
        foreach (var resolvedKey in _firstSeen.Keys.Where(key => !currentKeys.Contains(key)).ToList())
        {
            _firstSeen.Remove(resolvedKey);
        }

        foreach (var key in currentKeys)
        {
            _firstSeen.TryAdd(key, now);
            _resolvedSince.Remove(key);
        }

        _attempts.Observe([.. facts.Where(fact => fact.IsDrift), .. unverified.Select(entry => entry.Fact)]);
        var openEntries = facts.Select(EvaluateFact).ToImmutableArray();
        _entries = new([.. openEntries, .. unverified, .. RetainRecentlyResolved(currentKeys, now)]);
        return [.. openEntries.Select(entry => entry.Fact)];
    }

    public void RecordRevert(string target) =>
        _attempts.RecordRevert(
            target,
            Entries
                .Where(entry => entry.ResolvedAt is null && entry.Fact.Reverts && entry.Fact.Target == target)
                .Select(entry => entry.Fact.FieldKey)
        );

    /// <summary>Records a failed revert. The next attempt is delayed, so that the cluster's other reconcile steps can run first.</summary>
    /// <param name="reason">The cause of the failure. The text has no trailing period.</param>
    public void RecordFailure(string target, string reason) => _attempts.RecordFailure(target, reason);

    /// <summary>Returns the open entries that no comparison has resolved. The planner must not act on them.</summary>
    private DriftEntry[] ListUnverified(ImmutableArray<DriftFact> facts, HashSet<EntryKey> currentKeys) =>
        [
            .. from entry in Entries
            where entry.IsOpen && !currentKeys.Contains(EntryKey.From(entry.Fact))
            from skipped in facts.Where(fact => fact.KeepsOpen(entry.Fact)).Take(1)
            select entry with
            {
                Fact = entry.Fact with { Reverts = false },
                Action = skipped.Action,
                When = null,
            },
        ];

    private DriftEntry EvaluateFact(DriftFact fact)
    {
        if (!fact.Reverts)
        {
            return CreateEntry(fact, when: null);
        }

        // An object is applied as a whole, so the reverts of all its fields are postponed together.
        return _attempts.FindPostponement(fact) is { } postponed
            ? CreateEntry(fact with { Reverts = false, Action = postponed.Action }, postponed.When)
            : CreateEntry(fact, "at the next reconcile");
    }

    private DriftEntry CreateEntry(DriftFact fact, string? when) =>
        new(fact, _firstSeen[EntryKey.From(fact)], ResolvedAt: null, fact.Action, when);

    /// <summary>
    /// Returns the entries for recently resolved drift. Differences that came from a change in Git are excluded, so they disappear from the
    /// drift report as soon as the change is applied.
    /// </summary>
    private IEnumerable<DriftEntry> RetainRecentlyResolved(HashSet<EntryKey> currentKeys, DateTimeOffset now) =>
        Entries
            .Where(entry => entry.Fact.IsDrift && !currentKeys.Contains(EntryKey.From(entry.Fact)))
            .Select(entry =>
                entry with
                {
                    ResolvedAt = entry.ResolvedAt ?? now,
                    Action = "resolved: the live state matches the desired state again",
                    When = null,
                }
            )
            .Where(entry => TryRetainResolved(EntryKey.From(entry.Fact)));

    private bool TryRetainResolved(EntryKey key)
    {
        _resolvedSince.TryAdd(key, time.GetTimestamp());
        if (time.GetElapsedTime(_resolvedSince[key]) < options.ResolvedRetention)
        {
            return true;
        }

        _resolvedSince.Remove(key);
        return false;
    }

    /// <summary>
    /// Identifies an entry. If the operator reverts a manual edit of a field that admission changes, the field still differs from Git. The
    /// edit and the change by admission are separate entries, so that the edit is reported as resolved.
    /// </summary>
    private readonly record struct EntryKey(string Target, string Path, bool IsAdmission, bool IsNotChecked)
    {
        public static EntryKey From(DriftFact fact) => new(fact.Target, fact.Path, fact.Class == DriftClass.Admission, fact.IsNotChecked);
    }

    /// <summary>Wraps an immutable array in a reference type, so that it can be stored in a volatile field.</summary>
    private sealed record EntryList(ImmutableArray<DriftEntry> Value);
}
