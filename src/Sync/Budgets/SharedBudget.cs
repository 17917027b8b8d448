namespace GitOpsOperator.Sync.Budgets;

/// <summary>
/// Divides a disk or memory budget among all repositories. Part of the budget is split into equal shares, one for each repository. The
/// remainder is a pool from which any repository can borrow. A repository cannot borrow from another repository's share, so a request that
/// fits within a repository's own share always succeeds.
/// </summary>
/// <param name="resource">The name of the limited resource, for use in messages.</param>
/// <param name="option">The name of the option that sets the budget, for use in messages.</param>
/// <param name="sharedPart">The fraction of the budget that is split into shares, from 0 to 1.</param>
public sealed class SharedBudget(string resource, string option, long bytes, double sharedPart, IEnumerable<string> repositories)
{
    private readonly Dictionary<string, Usage> _usage = repositories.ToDictionary(name => name, _ => new Usage());
    private readonly Lock _lock = new();

    /// <summary>The total size of the budget. Lowering the value does not revoke bytes that were already granted.</summary>
    public long Bytes { get; set; } = bytes;

    /// <summary>The number of bytes guaranteed to each repository.</summary>
    public long Share => (long)(Bytes * sharedPart / Math.Max(1, _usage.Count));

    public BudgetAccount this[string repository] => new(this, repository);

    internal long UsedBy(string repository)
    {
        lock (_lock)
        {
            return _usage[repository].All;
        }
    }

    /// <summary>Returns the number of additional bytes that a repository can claim.</summary>
    /// <param name="part">The fraction of the budget to treat as the limit.</param>
    /// <param name="withTemporary">True to count temporary claims as used bytes.</param>
    internal long Room(string repository, double part, bool withTemporary)
    {
        var share = (long)(Share * part);
        var pool = (long)(Bytes * part) - (share * _usage.Count);
        lock (_lock)
        {
            var borrowed = _usage.Where(other => other.Key != repository).Sum(other => Math.Max(0, Counted(other.Value) - share));
            return Math.Max(0, share + Math.Max(0, pool - borrowed) - Counted(_usage[repository]));
        }

        long Counted(Usage usage) => withTemporary ? usage.All : usage.Lasting;
    }

    /// <summary>
    /// Grants up to <c>most</c> bytes and returns the number of bytes granted. Returns 0 if fewer than <paramref name="least"/> bytes are
    /// available.
    /// </summary>
    internal long Grant(string repository, long least, long most, double part, bool isTemporary)
    {
        lock (_lock)
        {
            var granted = Math.Min(most, Room(repository, part, withTemporary: true));
            if (granted < least)
            {
                return 0;
            }

            Add(repository, granted, isTemporary);
            return granted;
        }
    }

    internal void Add(string repository, long added, bool isTemporary)
    {
        lock (_lock)
        {
            _usage[repository].All += added;
            _usage[repository].Lasting += isTemporary ? 0 : added;
        }
    }

    /// <summary>Explains a rejected claim without revealing the names or the usage of other repositories.</summary>
    internal string Describe(string repository, long room) =>
        $"only {ByteCount.Format(room)} of the {resource} budget ({option}) is available. This repository uses "
        + $"{ByteCount.Format(UsedBy(repository))} and is guaranteed {ByteCount.Format(Share)} of the {ByteCount.Format(Bytes)} total";

    private sealed class Usage
    {
        public long All { get; set; }

        public long Lasting { get; set; }
    }
}
