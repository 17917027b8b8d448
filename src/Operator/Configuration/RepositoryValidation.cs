using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Validates the configuration of one repository.</summary>
internal static class RepositoryValidation
{
    public static IEnumerable<string> Errors(RepositoryConfiguration repository, string where, ImmutableArray<IDomainModule> modules)
    {
        if (!ConfigurationValidation.IsName(repository.Name))
        {
            yield return $"{where}.name: '{repository.Name}' is no name; allowed are lower-case letters, digits and '-', 63 at most";
        }

        foreach (var error in repository.Remote.Validate())
        {
            yield return $"{where}.{error}";
        }

        if (
            repository.StatusBranch.Length > 0
            && !(
                repository.StatusBranch.StartsWith(StatusBranch.Prefix, StringComparison.Ordinal)
                && ConfigurationValidation.IsName(repository.StatusBranch[StatusBranch.Prefix.Length..])
            )
        )
        {
            yield return $"{where}.statusBranch: '{repository.StatusBranch}' is not of the form {StatusBranch.Prefix}NAME, where NAME has "
                + "lower-case letters, digits and '-'";
        }

        if (
            repository.Impersonate.Length > 0
            && !(
                repository.Impersonate.Split('/') is [var @namespace, var account]
                && ConfigurationValidation.IsName(@namespace)
                && ConfigurationValidation.IsName(account)
            )
        )
        {
            yield return $"{where}.impersonate: '{repository.Impersonate}' is no service account; write NAMESPACE/NAME";
        }

        foreach (var former in repository.FormerUrls.Where(former => former is not { Length: > 0 }))
        {
            yield return $"{where}.formerUrls: '{former}' is no URL";
        }

        foreach (
            var error in repository.PullRequests is { } pulls
                ? PullRequestValidation.Errors(repository, pulls, $"{where}.pullRequests")
                : []
        )
        {
            yield return error;
        }

        foreach (var error in repository.Allow.Errors($"{where}.allow", Modules.KindsOf(modules)))
        {
            yield return error;
        }

        var groups = Modules.GroupsOfOthers(modules);
        foreach (var group in repository.AlsoRead.Where(group => !groups.Contains(group)))
        {
            yield return $"{where}.alsoRead: documents of '{group}' cannot be read; known are {string.Join(", ", groups)}";
        }

        foreach (var error in repository.Waves.SelectMany((wave, index) => wave.Errors($"{where}.waves[{index}]")))
        {
            yield return error;
        }

        foreach (var same in repository.Waves.GroupBy(wave => wave.Name).Where(group => group.Count() > 1))
        {
            yield return $"{where}.waves: the name '{same.Key}' is given {same.Count()} times; each needs its own";
        }

        if (repository.StopAfterFailures < 1)
        {
            yield return $"{where}.stopAfterFailures: {repository.StopAfterFailures} would let nothing begin; give 1 or more";
        }

        foreach (
            var error in repository.MaintenanceWindows.SelectMany((window, index) => window.Errors($"{where}.maintenanceWindows[{index}]"))
        )
        {
            yield return error;
        }

        foreach (var error in ConfigurationValidation.AtLeast($"{where}.interval", repository.Interval, TimeSpan.FromSeconds(1)))
        {
            yield return error;
        }

        foreach (var error in ConfigurationValidation.AtLeast($"{where}.timeout", repository.Timeout, TimeSpan.FromSeconds(1)))
        {
            yield return error;
        }
    }
}
