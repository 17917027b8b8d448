using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Sync.Budgets;

/// <summary>
/// Divides a disk or memory budget among all repositories. Part of the budget is split into equal shares, one for each repository. The
/// remainder is a pool from which any repository can borrow. A repository cannot borrow from another repository's share, so a request that
/// fits within a repository's own share always succeeds.
/// </summary>
/// <param name="resource">The name of the limited resource, for use in messages.</param>
/// <param name="option">The name of the option that sets the budget, for use in messages.</param>
/// <param name="guaranteedFraction">The fraction of the budget that is split into shares, from 0 to 1.</param>
public sealed class SharedBudget(string resource, string option, long bytes, double guaranteedFraction, IEnumerable<string> repositories)
{
    private readonly Dictionary<string, Usage> _usageByRepository = repositories.ToDictionary(name => name, _ => new Usage());
    private readonly Lock _lock = new();

    /// <summary>The total size of the budget. Lowering the value does not revoke bytes that were already granted.</summary>
    public long Bytes { get; set; } = bytes;

    /// <summary>The number of bytes guaranteed to each repository.</summary>
    public long Share => (long)(Bytes * guaranteedFraction / Math.Max(1, _usageByRepository.Count));

    public BudgetAccount this[string repository] => new(this, repository);

    internal long GetUsedBytes(string repository)
    {
        lock (_lock)
        {
            return _usageByRepository[repository].Total;
        }
    }

    /// <param name="fraction">The fraction of the budget to treat as the limit.</param>
    internal long GetAvailableBytes(string repository, double fraction, bool withTemporary)
    {
        long CountUsedBytes(Usage usage) => withTemporary ? usage.Total : usage.LongTerm;

        var shareBytes = (long)(Share * fraction);
        var poolBytes = (long)(Bytes * fraction) - (shareBytes * _usageByRepository.Count);
        lock (_lock)
        {
            var otherUsages = _usageByRepository.Where(usage => usage.Key != repository).Select(usage => usage.Value);
            var bytesBorrowedByOthers = otherUsages.Sum(usage => Math.Max(0, CountUsedBytes(usage) - shareBytes));
            var freePoolBytes = Math.Max(0, poolBytes - bytesBorrowedByOthers);
            return Math.Max(0, shareBytes + freePoolBytes - CountUsedBytes(_usageByRepository[repository]));
        }
    }

    /// <summary>Returns the number of bytes granted, or 0 if fewer than <paramref name="minBytes"/> bytes are available.</summary>
    internal long Grant(string repository, long minBytes, long maxBytes, double fraction, bool isTemporary)
    {
        lock (_lock)
        {
            var grantedBytes = Math.Min(maxBytes, GetAvailableBytes(repository, fraction, withTemporary: true));
            if (grantedBytes < minBytes)
            {
                return 0;
            }

            Add(repository, grantedBytes, isTemporary);
            return grantedBytes;
        }
    }

    internal void Add(string repository, long addedBytes, bool isTemporary)
    {
        lock (_lock)
        {
            _usageByRepository[repository].Total += addedBytes;
            _usageByRepository[repository].LongTerm += isTemporary ? 0 : addedBytes;
        }
    }

    /// <summary>Explains a rejected claim without revealing the names or the usage of other repositories.</summary>
    internal string DescribeShortage(string repository, long availableBytes) =>
        $"only {ByteCount.Format(availableBytes)} of the {resource} budget ({option}) is available. This repository uses "
        + $"{ByteCount.Format(GetUsedBytes(repository))} and is guaranteed {ByteCount.Format(Share)} "
        + $"of the {ByteCount.Format(Bytes)} total";

    private sealed class Usage
    {
        public long Total { get; set; }

        public long LongTerm { get; set; }
    }
}
