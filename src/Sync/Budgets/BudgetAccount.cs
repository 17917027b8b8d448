namespace GitOpsOperator.Sync.Budgets;

/// <summary>One repository's access to a <see cref="SharedBudget"/>.</summary>
public sealed class BudgetAccount(SharedBudget budget, string repository)
{
    /// <summary>The number of bytes currently available to the repository from its share and from the common pool.</summary>
    public long Room => budget.Room(repository, part: 1, withTemporary: true);

    /// <summary>The number of bytes that will be available to the repository after all temporary claims are released.</summary>
    public long LastingRoom => budget.Room(repository, part: 1, withTemporary: false);

    /// <summary>The number of bytes available to the repository without borrowing from the common pool.</summary>
    public long RoomInShare => Math.Max(0, budget.Share - budget.UsedBy(repository));

    /// <summary>Creates an empty claim for long-lived data.</summary>
    public BudgetClaim Claim() => new(budget, repository, isTemporary: false);

    /// <summary>Creates an empty temporary claim, which the caller releases when its operation finishes.</summary>
    public BudgetClaim Reserve() => new(budget, repository, isTemporary: true);

    /// <summary>
    /// Returns a message that explains a rejected claim, including the limit and the repository's share. The message has no final period.
    /// </summary>
    /// <param name="room">The number of bytes that were available.</param>
    public string Describe(long room) => budget.Describe(repository, room);
}
