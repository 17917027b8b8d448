namespace GitOpsOperator.Sync.Budgets;

/// <summary>Lets one repository claim bytes from a <see cref="SharedBudget"/>.</summary>
public sealed class BudgetAccount(SharedBudget budget, string repository)
{
    public long AvailableBytes => budget.GetAvailableBytes(repository, fraction: 1, withTemporary: true);

    /// <summary>The number of bytes that will be available to the repository after all temporary claims are released.</summary>
    public long LongTermAvailableBytes => budget.GetAvailableBytes(repository, fraction: 1, withTemporary: false);

    public long AvailableInShare => Math.Max(0, budget.Share - budget.GetUsedBytes(repository));

    /// <summary>Creates an empty claim for long-lived data.</summary>
    public BudgetClaim CreateClaim() => new(budget, repository, isTemporary: false);

    /// <summary>Creates an empty temporary claim, which the caller releases when its operation finishes.</summary>
    public BudgetClaim CreateTemporaryClaim() => new(budget, repository, isTemporary: true);

    /// <summary>The message has no trailing period.</summary>
    /// <param name="availableBytes">The number of bytes that were available to the claim.</param>
    public string DescribeShortage(long availableBytes) => budget.DescribeShortage(repository, availableBytes);
}
