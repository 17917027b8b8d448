using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Drift.Ledger;

/// <summary>
/// Tracks one cluster's drift across observations, including when each difference was first seen and how often it was reverted. The data is
/// held in memory and resets when the operator restarts. Only <see cref="Entries"/> is thread-safe.
/// </summary>
public sealed class DriftLedger(DriftOptions options, TimeProvider time)
{
    private readonly Dictionary<EntryKey, DateTimeOffset> _firstSeenByKey = [];

    /// <summary>
    /// The time when each difference was resolved. The times come from the monotonic clock, so a resolved entry expires on schedule even if
    /// the system clock is set back.
    /// </summary>
    private readonly Dictionary<EntryKey, long> _resolvedAtByKey = [];
    private readonly RevertAttempts _attempts = new(options, time);
    private volatile EntryList _entries = new([]);
    private string? _commit;

    /// <summary>The entries to report, which are the current differences and the recently resolved differences.</summary>
    public ImmutableArray<DriftEntry> Entries => _entries.Value;

    /// <summary>
    /// Records the differences from a new observation and returns them. If the operator postpones reverting a difference, that difference
    /// is returned with <c>Reverts</c> set to false.
    /// </summary>
    /// <param name="commit">The last commit that changed the manifest.</param>
    public ImmutableArray<DriftFact> RecordObservation(ImmutableArray<DriftFact> facts, string? commit = null)
    {
        if (commit != _commit)
        {
            // The commit may have adopted an edit, so the earlier entries may show a value that Git no longer has.
            (_commit, _entries) = (commit, new([]));
            _resolvedAtByKey.Clear();
        }

        var now = time.GetUtcNow();
        var observedKeys = facts.Select(EntryKey.From).ToHashSet();
        var unverifiedEntries = ListUnverifiedEntries(facts, observedKeys);
        var unverifiedFacts = unverifiedEntries.ConvertAll(driftEntry => driftEntry.Fact);
        var openKeys = observedKeys.Concat(unverifiedFacts.Select(EntryKey.From)).ToHashSet();
        UpdateTimestamps(openKeys, now);
        _attempts.UpdateBackoffs([.. facts.Where(fact => fact.IsDrift), .. unverifiedFacts]);

        var observedEntries = facts.Select(CreateEntryWithRevertSchedule).ToImmutableArray();
        _entries = new([.. observedEntries, .. unverifiedEntries, .. RetainRecentlyResolvedEntries(openKeys, now)]);
        return [.. observedEntries.Select(driftEntry => driftEntry.Fact)];
    }

    private void UpdateTimestamps(HashSet<EntryKey> openKeys, DateTimeOffset now)
    {
        foreach (var resolvedKey in _firstSeenByKey.Keys.Where(key => !openKeys.Contains(key)).ToList())
        {
            _firstSeenByKey.Remove(resolvedKey);
        }

        foreach (var key in openKeys)
        {
            _firstSeenByKey.TryAdd(key, now);
            _resolvedAtByKey.Remove(key);
        }
    }

    public void RecordRevert(string target)
    {
        var revertedFields = Entries
            .Where(driftEntry => driftEntry.ResolvedAt is null && driftEntry.Fact.Reverts && driftEntry.Fact.Target == target)
            .Select(driftEntry => driftEntry.Fact.FieldKey);
        _attempts.RecordRevert(target, revertedFields);
    }

    /// <summary>Records a failed revert. The next attempt is delayed, so that the cluster's other reconcile steps can run first.</summary>
    /// <param name="reason">The cause of the failure. The text has no trailing period.</param>
    public void RecordFailure(string target, string reason) => _attempts.RecordFailure(target, reason);

    /// <summary>Returns the open entries that no comparison has resolved. The planner must not act on them.</summary>
    private List<DriftEntry> ListUnverifiedEntries(ImmutableArray<DriftFact> facts, HashSet<EntryKey> currentKeys)
    {
        var unverifiedEntries = new List<DriftEntry>();
        var unobservedEntries = Entries.Where(driftEntry => driftEntry.IsOpen && !currentKeys.Contains(EntryKey.From(driftEntry.Fact)));
        foreach (var driftEntry in unobservedEntries)
        {
            var factKeepingEntryOpen = facts.FirstOrDefault(fact => fact.KeepsOpen(driftEntry.Fact));
            if (factKeepingEntryOpen is not null)
            {
                var factWithoutRevert = driftEntry.Fact with { Reverts = false, LinesToKeep = null };
                unverifiedEntries.Add(driftEntry with { Fact = factWithoutRevert, Action = factKeepingEntryOpen.Action, When = null });
            }
        }

        return unverifiedEntries;
    }

    private DriftEntry CreateEntryWithRevertSchedule(DriftFact fact)
    {
        if (!fact.Reverts)
        {
            return CreateEntry(fact, when: null);
        }

        // An object is applied as a whole, so the reverts of all its fields are postponed together.
        return _attempts.FindPostponement(fact) is { } postponement
            ? CreateEntry(fact with { Reverts = false, Action = postponement.Action }, postponement.When)
            : CreateEntry(fact, "at the next reconcile");
    }

    private DriftEntry CreateEntry(DriftFact fact, string? when) =>
        new(fact, _firstSeenByKey[EntryKey.From(fact)], ResolvedAt: null, fact.Action, when);

    /// <summary>
    /// Returns the entries for recently resolved drift. Differences that came from a change in Git are excluded, so they disappear from the
    /// drift report as soon as the change is applied.
    /// </summary>
    private List<DriftEntry> RetainRecentlyResolvedEntries(HashSet<EntryKey> currentKeys, DateTimeOffset now)
    {
        const string ResolvedAction = "resolved: the live state matches the desired state again";
        var retainedEntries = new List<DriftEntry>();
        var resolvedEntries = Entries.Where(driftEntry => driftEntry.Fact.IsDrift && !currentKeys.Contains(EntryKey.From(driftEntry.Fact)));
        foreach (var driftEntry in resolvedEntries)
        {
            var key = EntryKey.From(driftEntry.Fact);
            _resolvedAtByKey.TryAdd(key, time.GetTimestamp());
            var isRecent = time.GetElapsedTime(_resolvedAtByKey[key]) < options.ResolvedRetention;
            if (isRecent)
            {
                retainedEntries.Add(driftEntry with { ResolvedAt = driftEntry.ResolvedAt ?? now, Action = ResolvedAction, When = null });
            }
            else
            {
                _resolvedAtByKey.Remove(key);
            }
        }

        return retainedEntries;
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
