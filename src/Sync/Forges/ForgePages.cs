namespace GitOpsOperator.Sync.Forges;

/// <summary>The paths of a forge's pages, relative to the repository's own page.</summary>
/// <param name="Commit">Before a commit's id.</param>
/// <param name="File">Before a commit's id and the path of a file in it.</param>
/// <param name="Pull">Before the number of a pull request.</param>
public sealed record ForgePages(string Commit, string File, string Pull);
