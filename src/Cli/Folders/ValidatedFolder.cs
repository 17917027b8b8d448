namespace GitOpsOperator.Cli.Folders;

/// <summary>The result of validating a folder against the <c>allow</c> section and limits of the configured repositories.</summary>
/// <param name="RepositoryNames">
/// The names of the repositories whose restrictions were applied. Empty if no repository is configured.
/// </param>
/// <param name="IsGuessed">
/// True if the folder's repository is unknown. In that case, the command used the configured repository whose restrictions produce the
/// fewest errors.
/// </param>
internal sealed record ValidatedFolder(DesiredState State, ImmutableArray<string> RepositoryNames, bool IsGuessed)
{
    /// <summary>
    /// Returns an output line that names the repositories whose restrictions were applied. Returns null if <c>Repositories</c> is empty.
    /// </summary>
    public string? DescribeAppliedSettings() =>
        RepositoryNames switch
        {
            [] => null,
            [AppliedSource.Name] => "Validated with the settings of appliedObjects",
            [var name] when IsGuessed => $"Validated with the settings of repository {name}. The repository was inferred, because "
                + "none of the folder's Git remotes match a configured URL. Use --repository to specify the repository",
            _ => $"Validated with the settings of repository {string.Join(" and repository ", RepositoryNames)}",
        };
}
