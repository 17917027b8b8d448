using System.Text;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Cli.Folders;

/// <summary>
/// The manifest files in a local folder, including uncommitted changes. The files are read with the operator's own logic, so local results
/// match the operator's results after a commit.
/// </summary>
/// <param name="Findings">Errors and warnings for entries that are not manifest files, such as symbolic links.</param>
internal sealed record LocalManifests(ImmutableArray<SourceFile> Files, ImmutableArray<Finding> Findings)
{
    public IEnumerable<Prerequisite> Prerequisites { get; init; } = [];

    public static LocalManifests FromFile(SourceFile file) =>
        new([file], Findings: []) { Prerequisites = Prerequisite.Read(Encoding.UTF8.GetString(file.Content.Span)) };

    public DesiredState ParseDesiredState(ManifestReader reader)
    {
        var state = reader.Read(Files);
        return state with { Findings = Findings.AddRange(state.Findings) };
    }

    /// <summary>
    /// Works like <see cref="ParseDesiredState(ManifestReader)"/>, but also checks each file against the restrictions of
    /// its configured repository.
    /// </summary>
    /// <param name="location">
    /// The folder's location in the repository. If the location is unknown (null), the method uses the configured repository whose
    /// <c>allow</c> section produces the fewest errors. That guess may be wrong, so the repository's size limits do not apply, unless no
    /// other repository is configured.
    /// </param>
    public ValidatedFolder Validate(ImmutableArray<ManifestKind> kinds, OperatorConfiguration configuration, FolderLocation? location)
    {
        if (location is not null)
        {
            return ValidateEachFileInItsRepository(kinds, configuration, location);
        }

        return ValidateWithEachSource(kinds, configuration).MinBy(CountErrors)
            ?? new(ParseWithRepositoryRestrictions(kinds, configuration, repository: null), RepositoryNames: [], IsGuessed: false);
    }

    private static int CountErrors(ValidatedFolder folder) =>
        folder.State.Findings.Count(finding => finding.Severity == FindingSeverity.Error);

    private IEnumerable<ValidatedFolder> ValidateWithEachSource(ImmutableArray<ManifestKind> kinds, OperatorConfiguration configuration)
    {
        var isGuessed = configuration.Repositories.Count > 1;
        foreach (var repository in configuration.Repositories)
        {
            var state = isGuessed
                ? ParseDesiredState(new(kinds, policy: configuration.GetPolicy(repository)))
                : ParseWithRepositoryRestrictions(kinds, configuration, repository);
            yield return new(state, [repository.Name], isGuessed);
        }

        if (configuration.AppliedObjects.Enabled)
        {
            yield return new(ParseDesiredState(new(kinds, policy: configuration.AppliedPolicy)), [AppliedSource.Name], IsGuessed: false);
        }
    }

    private ValidatedFolder ValidateEachFileInItsRepository(
        ImmutableArray<ManifestKind> kinds,
        OperatorConfiguration configuration,
        FolderLocation location
    )
    {
        var states = new List<DesiredState>();
        var repositoryNames = new List<string>();
        foreach (var repositoryFiles in Files.GroupBy(file => location.FindRepository(file.EntryPath)))
        {
            var repository = repositoryFiles.Key;
            states.Add(
                new LocalManifests([.. repositoryFiles], Findings: []).ParseWithRepositoryRestrictions(kinds, configuration, repository)
            );
            if (repository?.Name is { } repositoryName)
            {
                repositoryNames.Add(repositoryName);
            }
        }

        var combinedState = new DesiredState(
            [.. states.SelectMany(state => state.Manifests).OrderBy(manifest => manifest.Key)],
            [.. Findings, .. states.SelectMany(state => state.Findings)]
        )
        {
            Resources = [.. states.SelectMany(state => state.Resources)],
        };
        return new(combinedState, [.. repositoryNames], IsGuessed: false);
    }

    /// <summary>Parses all files and checks them against the <c>allow</c> section and the limits of one repository.</summary>
    /// <param name="repository">The repository, or null if no repository is configured.</param>
    private DesiredState ParseWithRepositoryRestrictions(
        ImmutableArray<ManifestKind> kinds,
        OperatorConfiguration configuration,
        RepositoryConfiguration? repository
    )
    {
        if (repository is null)
        {
            return ParseDesiredState(new(kinds, policy: new() { DisabledKinds = configuration.DisabledKinds }));
        }

        var limits = repository.Limits;
        var readLimits = new ReadingLimits { Files = limits.MaxFiles, TotalBytes = limits.MaxTotalBytes };
        return ReplaceLargeFilesWithErrors(limits).ParseDesiredState(new(kinds, readLimits, configuration.GetPolicy(repository)));
    }

    private LocalManifests ReplaceLargeFilesWithErrors(RepositoryLimits limits)
    {
        var errors = new List<Finding>();
        foreach (var file in Files)
        {
            if (limits.FindFileSizeError(file.Content.Length) is { } message)
            {
                var fileStart = new SourceLocation(file.Path, Line: 1, Column: 1);
                errors.Add(new(FindingSeverity.Error, fileStart, Field: "", message, RepositoryLimits.FileTooLargeRule));
            }
        }
        return new(Files.RemoveAll(file => file.Content.Length > limits.MaxFileBytes), Findings.AddRange(errors));
    }
}
