using GitOpsOperator.Cli.Offline;
using GitOpsOperator.Operator.Repositories;

namespace GitOpsOperator.Cli.Syncing;

/// <summary>
/// Finds the manifests that <c>sync</c> skips because its configuration omits their workload type. An installed operator can enable a type
/// through its environment, so a copy of its configuration file may cover fewer clusters than the operator does.
/// </summary>
internal sealed class SkippedManifests(
    IReadOnlyDictionary<string, RepositoryManifests> manifestsByRepository,
    OperatorConfiguration configuration
)
{
    /// <summary>Returns a failure for each skipped cluster that the status branch lists as managed, and a warning for the rest.</summary>
    public List<Problem> ListProblems(RepositoryFollower repository)
    {
        var omittedModules = configuration.Modules.RemoveAll(module => module.IsEnabled || configuration.IsExplicitlyDisabled(module));
        if (omittedModules.IsEmpty || repository.Report.Revision is not { } revision)
        {
            return [];
        }

        var manifests = manifestsByRepository[repository.Name];
        if (manifests.ReadFiles(revision) is not { } files)
        {
            // If the sync could not use the revision either, its error already fails the command and belongs on the status branch.
            var message = $"repository {repository.Name}: cannot read the manifests again to find skipped clusters. Run sync again";
            return repository.Report.Error is null ? [new(Verdict.Unknown, message)] : [];
        }

        List<Problem> problems = [];
        foreach (var module in omittedModules)
        {
            var warnings = IgnoredManifests.ListDisabledKindWarnings(files, [module]);
            problems.AddRange(warnings.Select(warning => CreateProblem(warning, module, manifests)));
        }

        return problems;
    }

    private static Problem CreateProblem(Finding warning, IDomainModule module, RepositoryManifests manifests)
    {
        if (warning.Subject is { } cluster && manifests.WasManaged(cluster))
        {
            return new(
                Verdict.Unknown,
                $"{warning.Location}: cannot sync {cluster} or write the status branch, because the configuration does not set "
                    + $"{module.Options?.Section}.enabled. Set it to true, or to false to stop managing this workload type"
            );
        }

        return new(Verdict.Done, warning.ToString());
    }
}
