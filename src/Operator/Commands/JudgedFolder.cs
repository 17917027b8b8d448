using System.Collections.Immutable;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>The documents of a folder, and the configured repositories by whose <c>allow</c> and limits they were judged.</summary>
/// <param name="Repositories">Their names. Empty if none is configured.</param>
/// <param name="IsGuessed">Whether the repository was taken from several only because it fits best.</param>
internal sealed record JudgedFolder(DesiredState State, ImmutableArray<string> Repositories, bool IsGuessed)
{
    /// <param name="place">Null if the folder is no copy of a configured repository.</param>
    public static JudgedFolder Create(
        LocalDocuments read,
        ImmutableArray<DocumentKind> kinds,
        OperatorConfiguration configuration,
        FolderPlace? place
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

    /// <summary>Returns the line that names the repositories. Null if there is none.</summary>
    public string? Describe() =>
        Repositories switch
        {
            [] => null,
            [var guessed] when IsGuessed => $"Judged as repository {guessed}, which only fits best: the folder has no remote with a "
                + "configured URL. Name its repository with --repository",
            _ => $"Judged as repository {string.Join(" and ", Repositories)}",
        };
}
