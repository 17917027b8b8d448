namespace GitOpsOperator.Sync.Budgets;

/// <summary>One repository's access to a <see cref="SharedBudget"/>.</summary>
public sealed class BudgetAccount(SharedBudget budget, string repository)
{
    /// <summary>Bytes that it may add now, from its share and from the pool.</summary>
    public long Room => budget.Room(repository, part: 1, withTemporary: true);

    /// <summary>Bytes that it may add once all temporary claims have ended.</summary>
    public long LastingRoom => budget.Room(repository, part: 1, withTemporary: false);

    /// <summary>Bytes that it may add without borrowing.</summary>
    public long RoomInShare => Math.Max(0, budget.Share - budget.UsedBy(repository));

    /// <summary>Returns an empty claim for something that stays.</summary>
    public BudgetClaim Claim() => new(budget, repository, isTemporary: false);

    /// <summary>Returns an empty claim that ends with a call.</summary>
    public BudgetClaim Reserve() => new(budget, repository, isTemporary: true);

    /// <summary>Returns the reason for a refusal, with the limit and the repository's share. It has no full stop.</summary>
    /// <param name="room">Bytes that were not enough.</param>
    public string Describe(long room) => budget.Describe(repository, room);
}
