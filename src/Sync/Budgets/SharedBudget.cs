namespace GitOpsOperator.Sync.Budgets;

/// <summary>
/// Bytes of disk or memory for all repositories together. One part is divided into equal shares. The rest is a pool, from which any
/// repository may borrow. A share is never lent, so a repository that stays within its share is never refused, whatever the others hold.
/// </summary>
/// <param name="resource">What it is a budget of, for messages.</param>
/// <param name="option">The option that sets it, for messages.</param>
/// <param name="sharedPart">The part that is divided into shares, between 0 and 1.</param>
public sealed class SharedBudget(string resource, string option, long bytes, double sharedPart, IEnumerable<string> repositories)
{
    private readonly Dictionary<string, Usage> _usage = repositories.ToDictionary(name => name, _ => new Usage());
    private readonly Lock _lock = new();

    /// <summary>The size of the whole budget. Lowering it takes nothing from a repository that holds more.</summary>
    public long Bytes { get; set; } = bytes;

    /// <summary>Bytes that each repository can count on.</summary>
    public long Share => (long)(Bytes * sharedPart / Math.Max(1, _usage.Count));

    public BudgetAccount this[string repository] => new(this, repository);

    internal long UsedBy(string repository)
    {
        lock (_lock)
        {
            return _usage[repository].All;
        }
    }

    /// <summary>Returns how many more bytes a repository may have.</summary>
    /// <param name="part">Computes as if the budget had only this part of its size.</param>
    /// <param name="withTemporary">Whether claims count that end with a call.</param>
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

    /// <summary>Grants as much as there is room for, or nothing if that is less than <paramref name="least"/>.</summary>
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

    /// <summary>Says nothing of what other repositories hold, nor of their names.</summary>
    internal string Describe(string repository, long room) =>
        $"{option} leaves this repository {ByteCount.Format(room)} of {resource} for it; the repository holds "
        + $"{ByteCount.Format(UsedBy(repository))}, and its share is {ByteCount.Format(Share)} of {ByteCount.Format(Bytes)}";

    private sealed class Usage
    {
        public long All { get; set; }

        public long Lasting { get; set; }
    }
}
