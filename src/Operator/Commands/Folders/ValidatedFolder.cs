using System.Collections.Immutable;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>The result of validating a folder against the <c>allow</c> section and limits of the configured repositories.</summary>
/// <param name="Repositories">The names of the repositories whose restrictions were applied. Empty if no repository is configured.</param>
/// <param name="IsGuessed">
/// True if the folder's repository is unknown. In that case, the command used the configured repository whose restrictions produce the
/// fewest errors.
/// </param>
internal sealed record ValidatedFolder(DesiredState State, ImmutableArray<string> Repositories, bool IsGuessed)
{
    /// <param name="place">The folder's location, or null if the folder is not in a checkout of a configured repository.</param>
    public static ValidatedFolder Create(
        LocalDocuments read,
        ImmutableArray<DocumentKind> kinds,
        OperatorConfiguration configuration,
        FolderLocation? place
    )
    {
        if (place is not null)
        {
            var following = read.Files.Select(file => place.FindRepository(file.EntryPath)?.Name).OfType<string>().Distinct();
            return new(read.Interpret(kinds, configuration, place), [.. following], IsGuessed: false);
        }

        var fitting = read.FindBestFit(kinds, configuration);
        var state = read.InterpretAsBestFit(kinds, configuration, fitting);
        return new(state, fitting is null ? [] : [fitting.Name], IsGuessed: configuration.Repositories.Count > 1);
    }

    /// <summary>
    /// Returns an output line that names the repositories whose restrictions were applied. Returns null if <c>Repositories</c> is empty.
    /// </summary>
    public string? Describe() =>
        Repositories switch
        {
            [] => null,
            [var guessed] when IsGuessed => $"Validated with the settings of repository {guessed}. The repository was inferred, because "
                + "none of the folder's Git remotes match a configured URL. Use --repository to specify the repository",
            _ => $"Validated with the settings of repository {string.Join(" and repository ", Repositories)}",
        };
}
