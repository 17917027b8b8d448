namespace GitOpsOperator.Sync.Forges;

/// <summary>The URL paths of a Git provider's web pages, relative to the repository's home page.</summary>
/// <param name="Commit">The path that precedes a commit ID.</param>
/// <param name="File">The path that precedes a commit ID and a file path.</param>
/// <param name="Pull">The path that precedes a pull request number.</param>
public sealed record ForgePages(string Commit, string File, string Pull);
