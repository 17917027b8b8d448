namespace GitOpsOperator.Sync.Budgets;

/// <summary>Gives one repository access to the disk and memory budgets that all repositories share.</summary>
/// <param name="Repository">The repository's name in the configuration.</param>
public sealed record RepositoryShare(string Repository, BudgetAccount Disk, ChildMemory Children);
