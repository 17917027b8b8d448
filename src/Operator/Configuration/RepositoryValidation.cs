using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Validates the configuration of one repository.</summary>
internal static class RepositoryValidation
{
    public static IEnumerable<string> Validate(RepositoryConfiguration repository, string path, ImmutableArray<IDomainModule> modules)
    {
        if (!ConfigurationValidation.IsValidName(repository.Name))
        {
            yield return $"{path}.name: invalid name '{repository.Name}'. Use at most 63 lowercase letters, digits or hyphens";
        }

        foreach (var error in repository.Remote.Validate())
        {
            yield return $"{path}.{error}";
        }

        if (
            repository.StatusBranch.Length > 0
            && !(
                repository.StatusBranch.StartsWith(StatusBranch.Prefix, StringComparison.Ordinal)
                && ConfigurationValidation.IsValidName(repository.StatusBranch[StatusBranch.Prefix.Length..])
            )
        )
        {
            yield return $"{path}.statusBranch: invalid branch name '{repository.StatusBranch}'. Use {StatusBranch.Prefix}NAME, "
                + "where NAME consists of lowercase letters, digits and hyphens";
        }

        if (
            repository.Impersonate.Length > 0
            && !(
                repository.Impersonate.Split('/') is [var @namespace, var account]
                && ConfigurationValidation.IsValidName(@namespace)
                && ConfigurationValidation.IsValidName(account)
            )
        )
        {
            yield return $"{path}.impersonate: invalid service account '{repository.Impersonate}'. Use NAMESPACE/NAME";
        }

        foreach (var formerUrl in repository.FormerUrls.Where(formerUrl => formerUrl is not { Length: > 0 }))
        {
            yield return $"{path}.formerUrls: invalid URL '{formerUrl}'";
        }

        foreach (
            var error in repository.PullRequests is { } pullRequests
                ? PullRequestValidation.Validate(repository, pullRequests, $"{path}.pullRequests")
                : []
        )
        {
            yield return error;
        }

        foreach (var error in repository.Allow.Validate($"{path}.allow", Modules.ListKinds(modules)))
        {
            yield return error;
        }

        var groups = Modules.ListForeignGroups(modules);
        foreach (var group in repository.AlsoRead.Where(group => !groups.Contains(group)))
        {
            yield return $"{path}.alsoRead: unsupported API group '{group}'. Supported groups: {string.Join(", ", groups)}";
        }

        foreach (var error in repository.Waves.SelectMany((wave, index) => wave.Validate($"{path}.waves[{index}]")))
        {
            yield return error;
        }

        foreach (var waves in repository.Waves.GroupBy(wave => wave.Name).Where(group => group.Count() > 1))
        {
            yield return $"{path}.waves: the name '{waves.Key}' is used {waves.Count()} times. Wave names must be unique";
        }

        if (repository.StopAfterFailures < 1)
        {
            yield return $"{path}.stopAfterFailures: must be at least 1, but is {repository.StopAfterFailures}";
        }

        foreach (
            var error in repository.MaintenanceWindows.SelectMany((window, index) => window.Validate($"{path}.maintenanceWindows[{index}]"))
        )
        {
            yield return error;
        }

        foreach (var error in ConfigurationValidation.ValidateMinimum($"{path}.interval", repository.Interval, TimeSpan.FromSeconds(1)))
        {
            yield return error;
        }

        foreach (var error in ConfigurationValidation.ValidateMinimum($"{path}.timeout", repository.Timeout, TimeSpan.FromSeconds(1)))
        {
            yield return error;
        }
    }
}
