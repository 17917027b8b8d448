using System.Collections.Immutable;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// Documents of a working folder, as a person edits them. They are read as the operator reads them once they are committed, so that what
/// passes here is what it sees.
/// </summary>
/// <param name="Findings">What is no file of documents, such as a link.</param>
internal sealed record LocalDocuments(ImmutableArray<SourceFile> Files, ImmutableArray<Finding> Findings)
{
    /// <summary>Returns what the documents define, with everything that is wrong with them and with their files.</summary>
    public DesiredState Interpret(DocumentReader reader)
    {
        var state = reader.Read(Files);
        return state with { Findings = Findings.AddRange(state.Findings) };
    }

    /// <summary>
    /// As <see cref="Interpret(DocumentReader)"/>, within what an operator lets the repository decide on that follows each document.
    /// </summary>
    /// <param name="place">Null if it is not known where the folder belongs: the repository that fits best is taken then.</param>
    public DesiredState Interpret(ImmutableArray<DocumentKind> kinds, OperatorConfiguration configuration, FolderPlace? place)
    {
        if (place is null)
        {
            return InterpretAsBestFit(kinds, configuration, FindBestFit(kinds, configuration));
        }

        var states = Files
            .GroupBy(file => place.FindRepository(file.EntryPath))
            .Select(group => new LocalDocuments([.. group], []).InterpretAs(kinds, configuration, group.Key))
            .ToList();
        return new(
            [.. states.SelectMany(state => state.Documents).OrderBy(document => document.Key)],
            [.. Findings, .. states.SelectMany(state => state.Findings)]
        )
        {
            Parts = [.. states.SelectMany(state => state.Parts)],
        };
    }

    /// <summary>Interprets all files within the <c>allow</c> and the limits of one repository.</summary>
    /// <param name="repository">Null if none is configured.</param>
    private DesiredState InterpretAs(
        ImmutableArray<DocumentKind> kinds,
        OperatorConfiguration configuration,
        RepositoryConfiguration? repository
    )
    {
        if (repository is null)
        {
            return Interpret(new(kinds));
        }

        var limits = repository.Limits;
        var reading = new ReadingLimits { Files = limits.MaxFiles, TotalBytes = limits.MaxTotalBytes };
        return WithoutLargeFiles(limits).Interpret(new(kinds, reading, configuration.PolicyOf(repository)));
    }

    /// <summary>Interprets all files as a repository that may be the wrong one. Its limits apply only if there is no other.</summary>
    public DesiredState InterpretAsBestFit(
        ImmutableArray<DocumentKind> kinds,
        OperatorConfiguration configuration,
        RepositoryConfiguration? fitting
    ) =>
        fitting is not null && configuration.Repositories.Count > 1
            ? Interpret(new(kinds, policy: configuration.PolicyOf(fitting)))
            : InterpretAs(kinds, configuration, fitting);

    /// <summary>Returns the repository whose <c>allow</c> refuses least of the documents. Null if none is configured.</summary>
    public RepositoryConfiguration? FindBestFit(ImmutableArray<DocumentKind> kinds, OperatorConfiguration configuration)
    {
        return configuration.Repositories is [var only] ? only : configuration.Repositories.MinBy(CountErrors);

        int CountErrors(RepositoryConfiguration repository) =>
            Interpret(new(kinds, policy: configuration.PolicyOf(repository)))
                .Findings.Count(finding => finding.Severity == FindingSeverity.Error);
    }

    private LocalDocuments WithoutLargeFiles(RepositoryLimits limits)
    {
        var errors =
            from file in Files
            let message = limits.ExplainTooLarge(file.Content.Length)
            where message is not null
            select new Finding(FindingSeverity.Error, new(file.Path, 1, 1), "", message, RepositoryLimits.FileTooLargeRule);
        return new(Files.RemoveAll(file => file.Content.Length > limits.MaxFileBytes), Findings.AddRange(errors));
    }
}
