namespace GitOpsOperator.Sync.Budgets;

/// <summary>What the copies and calls of one repository draw on, together with those of all other repositories.</summary>
/// <param name="Repository">Its name in the configuration.</param>
public sealed record RepositoryShare(string Repository, BudgetAccount Disk, ChildMemory Children);
