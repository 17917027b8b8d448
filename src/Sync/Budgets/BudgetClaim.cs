namespace GitOpsOperator.Sync.Budgets;

/// <summary>
/// Tracks the bytes that one consumer, such as a Git mirror on disk, uses from a repository's budget. Disposing the claim releases the
/// bytes.
/// </summary>
public sealed class BudgetClaim : IDisposable
{
    private readonly SharedBudget _budget;
    private readonly string _repository;
    private readonly bool _isTemporary;
    private long _bytes;

    internal BudgetClaim(SharedBudget budget, string repository, bool isTemporary)
    {
        _budget = budget;
        _repository = repository;
        _isTemporary = isTemporary;
    }

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Sets the claim to a number of bytes that are already in use, even if that number exceeds the budget.</summary>
    public void Set(long bytes) => _budget.Add(_repository, bytes - Interlocked.Exchange(ref _bytes, bytes), _isTemporary);

    /// <summary>Resizes the claim if the budget allows it. Shrinking always succeeds.</summary>
    public bool TryResize(long bytes)
    {
        var extraBytes = bytes - Bytes;
        if (extraBytes > 0)
        {
            return Grow(minBytes: extraBytes, maxBytes: extraBytes, fraction: 1) == extraBytes;
        }

        Set(bytes);
        return true;
    }

    /// <summary>Returns the number of bytes granted.</summary>
    /// <param name="fraction">The fraction of the budget that this request may use, from 0 to 1.</param>
    public long GrowUpTo(long desiredBytes, double fraction = 1) => Grow(minBytes: 0, maxBytes: desiredBytes, fraction);

    public void Dispose() => Set(0);

    private long Grow(long minBytes, long maxBytes, double fraction)
    {
        var grantedBytes = _budget.Grant(_repository, minBytes, maxBytes, fraction, _isTemporary);
        Interlocked.Add(ref _bytes, grantedBytes);
        return grantedBytes;
    }
}
