namespace GitOpsOperator.Sync.Budgets;

/// <summary>The bytes that one thing holds of a repository's account, such as a copy on disk. Disposing gives them back.</summary>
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

    /// <summary>Records what is in use already, whether or not there is room for it.</summary>
    public void Set(long bytes) => _budget.Add(_repository, bytes - Interlocked.Exchange(ref _bytes, bytes), _isTemporary);

    /// <summary>Changes the claim if there is room. Shrinking always succeeds.</summary>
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

    /// <summary>Adds as many of the wanted bytes as there is room for, and returns their number.</summary>
    /// <param name="part">Grants only what a budget of this part of the size would.</param>
    public long GrowUpTo(long wanted, double part = 1) => Grow(least: 0, most: wanted, part);

    public void Dispose() => Set(0);

    private long Grow(long least, long most, double part)
    {
        var granted = _budget.Grant(_repository, least, most, part, _isTemporary);
        Interlocked.Add(ref _bytes, granted);
        return granted;
    }
}
