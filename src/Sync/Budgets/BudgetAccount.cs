namespace GitOpsOperator.Sync.Budgets;

/// <summary>Lets one repository claim bytes from a <see cref="SharedBudget"/>.</summary>
public sealed class BudgetAccount(SharedBudget budget, string repository)
{
    /// <summary>
    /// The number of bytes that the repository can claim now. This includes the repository's guaranteed share and the unused part of the
    /// shared pool.
    /// </summary>
    public long Room => budget.Room(repository, part: 1, withTemporary: true);

    /// <summary>The number of bytes that will be available to the repository after all temporary claims are released.</summary>
    public long LastingRoom => budget.Room(repository, part: 1, withTemporary: false);

    /// <summary>The number of unused bytes in the repository's guaranteed share of the budget.</summary>
    public long RoomInShare => Math.Max(0, budget.Share - budget.UsedBy(repository));

    /// <summary>Creates an empty claim for long-lived data.</summary>
    public BudgetClaim Claim() => new(budget, repository, isTemporary: false);

    /// <summary>Creates an empty temporary claim, which the caller releases when its operation finishes.</summary>
    public BudgetClaim Reserve() => new(budget, repository, isTemporary: true);

    /// <summary>
    /// Returns a message that explains why the budget rejected a claim. The message includes the limit and the repository's share. The
    /// message has no trailing period.
    /// </summary>
    /// <param name="room">The number of bytes that were available to the claim.</param>
    public string Describe(long room) => budget.Describe(repository, room);
}
