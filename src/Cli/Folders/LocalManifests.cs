using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Cli;

/// <summary>
/// The manifest files in a local folder, including uncommitted changes. The files are read with the operator's own logic, so local results
/// match the operator's results after a commit.
/// </summary>
/// <param name="Findings">Errors and warnings for entries that are not manifest files, such as symbolic links.</param>
internal sealed record LocalManifests(ImmutableArray<SourceFile> Files, ImmutableArray<Finding> Findings)
{
    public DesiredState Interpret(ManifestReader reader)
    {
        var state = reader.Read(Files);
        return state with { Findings = Findings.AddRange(state.Findings) };
    }

    /// <summary>
    /// Works like <see cref="Interpret(ManifestReader)"/>, but also checks each file against the restrictions of its configured repository.
    /// </summary>
    /// <param name="location">
    /// The folder's location in the repository. If the location is unknown (null), the method uses the configured repository whose
    /// <c>allow</c> section produces the fewest errors. That guess may be wrong, so the repository's size limits do not apply, unless no
    /// other repository is configured.
    /// </param>
    public ValidatedFolder Validate(ImmutableArray<ManifestKind> kinds, OperatorConfiguration configuration, FolderLocation? location)
    {
        if (location is null && configuration.Repositories.Count > 1)
        {
            return configuration
                .Repositories.Select(candidate => new ValidatedFolder(
                    Interpret(new(kinds, policy: configuration.GetPolicy(candidate))),
                    [candidate.Name],
                    IsGuessed: true
                ))
                .MinBy(guess => guess.State.Findings.Count(finding => finding.Severity == FindingSeverity.Error))!;
        }

        if (location is null)
        {
            var repository = configuration.Repositories.SingleOrDefault();
            return new(InterpretAs(kinds, configuration, repository), repository is null ? [] : [repository.Name], IsGuessed: false);
        }

        var groups = Files.GroupBy(file => location.FindRepository(file.EntryPath)).ToList();
        var states = groups.ConvertAll(group => new LocalManifests([.. group], []).InterpretAs(kinds, configuration, group.Key));
        var combinedState = new DesiredState(
            [.. states.SelectMany(state => state.Manifests).OrderBy(manifest => manifest.Key)],
            [.. Findings, .. states.SelectMany(state => state.Findings)]
        )
        {
            Resources = [.. states.SelectMany(state => state.Resources)],
        };
        return new(combinedState, [.. groups.Select(group => group.Key?.Name).OfType<string>()], IsGuessed: false);
    }

    /// <summary>Parses all files and checks them against the <c>allow</c> section and the limits of one repository.</summary>
    /// <param name="repository">The repository, or null if no repository is configured.</param>
    private DesiredState InterpretAs(
        ImmutableArray<ManifestKind> kinds,
        OperatorConfiguration configuration,
        RepositoryConfiguration? repository
    )
    {
        if (repository is null)
        {
            return Interpret(new(kinds));
        }

        var limits = repository.Limits;
        var readLimits = new ReadingLimits { Files = limits.MaxFiles, TotalBytes = limits.MaxTotalBytes };
        return WithoutLargeFiles(limits).Interpret(new(kinds, readLimits, configuration.GetPolicy(repository)));
    }

    private LocalManifests WithoutLargeFiles(RepositoryLimits limits)
    {
        var errors =
            from file in Files
            let message = limits.ExplainTooLarge(file.Content.Length)
            where message is not null
            select new Finding(FindingSeverity.Error, new(file.Path, 1, 1), "", message, RepositoryLimits.FileTooLargeRule);
        return new(Files.RemoveAll(file => file.Content.Length > limits.MaxFileBytes), Findings.AddRange(errors));
    }
}
