namespace GitOpsOperator.Sync.Budgets;

/// <summary>
/// Tracks how many bytes of a repository's budget one consumer uses, such as a mirror on disk. Disposing the claim releases the bytes.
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

    /// <summary>Records bytes that are already in use, even if they exceed the budget.</summary>
    public void Set(long bytes) => _budget.Add(_repository, bytes - Interlocked.Exchange(ref _bytes, bytes), _isTemporary);

    /// <summary>Resizes the claim if the budget allows it. Shrinking always succeeds.</summary>
    public bool TryResize(long bytes)
    {
        var more = bytes - Bytes;
        if (more > 0)
        {
            return Grow(least: more, most: more, part: 1) == more;
        }

        Set(bytes);
        return true;
    }

    /// <summary>Grows the claim by as many of the requested bytes as are available, and returns the number of bytes granted.</summary>
    /// <param name="part">The fraction of the budget that is usable for this request, from 0 to 1.</param>
    public long GrowUpTo(long wanted, double part = 1) => Grow(least: 0, most: wanted, part);

    public void Dispose() => Set(0);

    private long Grow(long least, long most, double part)
    {
        var granted = _budget.Grant(_repository, least, most, part, _isTemporary);
        Interlocked.Add(ref _bytes, granted);
        return granted;
    }
}
