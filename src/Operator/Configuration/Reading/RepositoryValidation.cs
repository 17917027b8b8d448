using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Configuration.Reading;

internal static class RepositoryValidation
{
    public static IEnumerable<string> Validate(
        RepositoryConfiguration repository,
        string path,
        ImmutableArray<IDomainModule> modules,
        bool isReadOnly
    ) =>
        ValidateNamesAndRemote(repository, path)
            .Concat(ValidateServiceAccount($"{path}.impersonate", repository.Impersonate))
            .Concat(ValidatePullRequests(repository, $"{path}.pullRequests", isReadOnly))
            .Concat(repository.Allow.Validate($"{path}.allow", Modules.ListKinds(modules)))
            .Concat(ValidateApiGroups(repository, path, Modules.ListForeignGroups(modules)))
            .Concat(repository.Helm?.Validate($"{path}.helm") ?? [])
            .Concat(ValidateWaves(repository, path))
            .Concat(repository.MaintenanceWindows.SelectMany((window, index) => window.Validate($"{path}.maintenanceWindows[{index}]")))
            .Concat(ConfigurationValidation.ValidateMinimum($"{path}.interval", repository.Interval, TimeSpan.FromSeconds(1)))
            .Concat(ConfigurationValidation.ValidateMinimum($"{path}.timeout", repository.Timeout, TimeSpan.FromSeconds(1)));

    private static IEnumerable<string> ValidateNamesAndRemote(RepositoryConfiguration repository, string path)
    {
        if (!ConfigurationValidation.IsValidName(repository.Name))
        {
            yield return $"{path}.name: invalid name '{repository.Name}'. Use at most 63 lowercase letters, digits or hyphens";
        }

        foreach (var error in repository.Remote.Validate())
        {
            yield return $"{path}.{error}";
        }

        if (repository.StatusBranch.Length > 0 && !IsValidStatusBranch(repository.StatusBranch))
        {
            yield return $"{path}.statusBranch: invalid branch name '{repository.StatusBranch}'. Use {StatusBranch.Prefix}NAME, "
                + "where NAME consists of lowercase letters, digits and hyphens";
        }

        foreach (var formerUrl in repository.FormerUrls.Where(formerUrl => formerUrl is not { Length: > 0 }))
        {
            yield return $"{path}.formerUrls: invalid URL '{formerUrl}'";
        }
    }

    private static bool IsValidStatusBranch(string branch) =>
        branch.StartsWith(StatusBranch.Prefix, StringComparison.Ordinal)
        && ConfigurationValidation.IsValidName(branch[StatusBranch.Prefix.Length..]);

    public static IEnumerable<string> ValidateServiceAccount(string path, string account) =>
        account.Length == 0 || IsValidServiceAccount(account) ? [] : [$"{path}: invalid service account '{account}'. Use NAMESPACE/NAME"];

    private static bool IsValidServiceAccount(string account) =>
        account.Split('/') is [var @namespace, var name]
        && ConfigurationValidation.IsValidName(@namespace)
        && ConfigurationValidation.IsValidName(name);

    /// <summary>A command that only plans needs no access to the Git provider's API, unless an app authenticates it to Git.</summary>
    private static IEnumerable<string> ValidatePullRequests(RepositoryConfiguration repository, string path, bool isReadOnly) =>
        repository.PullRequests switch
        {
            null => [],
            { App: null } settings when isReadOnly => PullRequestValidation.ValidateVerdictRules(
                settings.PassingVerdicts,
                $"{path}.passingVerdicts"
            ),
            var settings => PullRequestValidation.Validate(repository, settings, path),
        };

    private static IEnumerable<string> ValidateApiGroups(
        RepositoryConfiguration repository,
        string path,
        ImmutableArray<string> supportedGroups
    )
    {
        foreach (var group in repository.AlsoRead.Where(group => !supportedGroups.Contains(group)))
        {
            yield return $"{path}.alsoRead: unsupported API group '{group}'. Supported groups: {string.Join(", ", supportedGroups)}";
        }
    }

    private static IEnumerable<string> ValidateWaves(RepositoryConfiguration repository, string path)
    {
        foreach (var error in repository.Waves.SelectMany((wave, index) => wave.Validate($"{path}.waves[{index}]")))
        {
            yield return error;
        }

        foreach (var sameNameWaves in repository.Waves.GroupBy(wave => wave.Name).Where(group => group.Count() > 1))
        {
            yield return $"{path}.waves: the name '{sameNameWaves.Key}' is used {sameNameWaves.Count()} times. Wave names must be unique";
        }

        if (repository.StopAfterFailures < 1)
        {
            yield return $"{path}.stopAfterFailures: must be at least 1, but is {repository.StopAfterFailures}";
        }
    }
}
