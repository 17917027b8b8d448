using GitOpsOperator.Specs.Processes;

namespace GitOpsOperator.Sync.Budgets;

/// <param name="Repository">The repository's name in the configuration.</param>
public sealed record RepositoryShare(string Repository, BudgetAccount Disk, ChildMemory Children)
{
    internal MemoryClaim CreateMemoryClaim(string program) => new(Children, program, Repository);
}
