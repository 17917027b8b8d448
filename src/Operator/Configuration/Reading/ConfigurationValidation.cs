using System.Net;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>Collects all errors in a configuration, so that the user can fix them in one edit.</summary>
internal static partial class ConfigurationValidation
{
    private const long MinLimitBytes = 1 << 20;
    private const long MaxLimitBytes = 1L << 60;

    private static readonly TimeSpan MinSettle = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The minimum for <c>timing.staleness</c>. If the value were below the API server's normal response time, the operator would
    /// intermittently pause all clusters.
    /// </summary>
    private static readonly TimeSpan MinStaleness = TimeSpan.FromSeconds(3);

    public static IEnumerable<string> Validate(OperatorConfiguration configuration) =>
        ValidateOperatorIdAndWorkloadOptions(configuration)
            .Concat(configuration.AlertPreview.Validate())
            .Concat(configuration.ImageLookup.Validate())
            .Concat(ValidateRepositoryList(configuration))
            .Concat(ValidateNamespaces(configuration))
            .Concat(ValidateRepositoryEntries(configuration))
            .Concat(configuration.AppliedObjects.Validate(AppliedSource.Name, configuration.Modules))
            .Concat(ValidateHttp(configuration))
            .Concat(ValidateLimits(configuration))
            .Concat(configuration.Shard.Validate(configuration))
            .Concat(ValidateTiming(configuration.Timing))
            .Concat(ValidateLeaderElection(configuration.LeaderElection));

    private static IEnumerable<string> ValidateOperatorIdAndWorkloadOptions(OperatorConfiguration configuration)
    {
        if (!IsValidName(configuration.OperatorId))
        {
            yield return $"operatorId: invalid ID '{configuration.OperatorId}'. Use at most 63 lowercase letters, digits or hyphens";
        }

        foreach (var workloadOptions in configuration.Modules.Select(module => module.Options).OfType<DomainOptions>())
        {
            foreach (var error in workloadOptions.ListErrors())
            {
                yield return $"{workloadOptions.Section}.{error}";
            }
        }
    }

    private static IEnumerable<string> ValidateRepositoryList(OperatorConfiguration configuration)
    {
        if (configuration.Scopes.IsEmpty)
        {
            yield return "repositories: no repository is configured. Add at least one repository with 'name' and 'url', "
                + "or set appliedObjects.enabled: true";
        }

        foreach (var (name, count) in configuration.Repositories.CountBy(repository => repository.Name))
        {
            if (count > 1)
            {
                yield return $"repositories: the name '{name}' is used {count} times. Repository names must be unique";
            }
        }

        var branchConflicts = configuration
            .Repositories.Where(repository => repository.WriteBack)
            .GroupBy(repository => (RepositoryUrl.GetIdentity(repository.Url), StatusId: configuration.GetStatusId(repository)))
            .Where(group => group.Count() > 1);
        foreach (var conflictingRepositories in branchConflicts)
        {
            var quotedNames = string.Join(" and ", conflictingRepositories.Select(repository => $"'{repository.Name}'"));
            yield return $"repositories: {quotedNames} refer to the same "
                + $"Git repository and would write to the same branch, {StatusBranch.Prefix}{conflictingRepositories.Key.StatusId}. "
                + $"Set a different statusBranch for each entry, such as {StatusBranch.Prefix}{conflictingRepositories.Last().Name}";
        }
    }

    private static IEnumerable<string> ValidateNamespaces(OperatorConfiguration configuration)
    {
        foreach (var name in configuration.Namespaces.Where(name => !IsValidName(name ?? "")))
        {
            yield return $"namespaces: invalid namespace name '{name}'. Use at most 63 lowercase letters, digits or hyphens";
        }

        foreach (var duplicates in configuration.Namespaces.GroupBy(name => name).Where(group => group.Count() > 1))
        {
            yield return $"namespaces: '{duplicates.Key}' is listed {duplicates.Count()} times";
        }
    }

    private static IEnumerable<string> ValidateRepositoryEntries(OperatorConfiguration configuration)
    {
        foreach (var (index, repository) in configuration.Repositories.Index())
        {
            var repositoryErrors = RepositoryValidation.Validate(
                repository,
                $"repositories[{index}]",
                configuration.Modules,
                configuration.IsReadOnly
            );
            var webhookErrors = repository.Webhook?.Validate($"repositories[{index}].webhook", configuration.Http) ?? [];
            foreach (var error in repositoryErrors.Concat(webhookErrors))
            {
                yield return error;
            }
        }

        var repositoriesTrackingStatusBranch = configuration.Repositories.Where(repository =>
            repository.WriteBack && repository.Ref.EndsWith($"gitops-status/{configuration.OperatorId}", StringComparison.Ordinal)
        );
        foreach (var repository in repositoriesTrackingStatusBranch)
        {
            yield return $"repositories: {repository.Name} tracks {repository.Ref}, which is the operator's status branch. "
                + "Set ref to a different branch";
        }
    }

    private static IEnumerable<string> ValidateHttp(OperatorConfiguration configuration)
    {
        if (configuration.Http.Listen.Length > 0 && configuration.Http.Endpoint is null)
        {
            yield return $"http.listen: invalid address '{configuration.Http.Listen}'. Specify an address and port, such as 127.0.0.1:8080 "
                + "or *:8080";
        }

        if (configuration.Http.PageUrl is { Length: > 0 } pageUrl && !IsFullHttpUrl(pageUrl))
        {
            yield return $"http.pageUrl: invalid URL '{pageUrl}'. Specify the full URL of the web UI, such as https://gitops.example.com/";
        }

        if (configuration.Http is { Endpoint: { } endpoint, HealthEndpoint: null })
        {
            yield return $"http.healthPort: cannot use port {configuration.Http.HealthPort}. Specify a valid port that differs from "
                + $"the http.listen port ({endpoint.Port}), such as 8081";
        }

        if (configuration.Http is { Listen: "", HealthPort: not 0 })
        {
            yield return $"http.healthPort: cannot listen on port {configuration.Http.HealthPort}, because http.listen is empty. "
                + "Set http.listen to an address such as *:8080";
        }

        var repositoryNames = configuration.Scopes.Select(scope => scope.Name);
        var viewerErrors = configuration.Http.Viewers.SelectMany(
            (viewer, index) => viewer.Validate($"http.viewers[{index}]", repositoryNames)
        );
        foreach (var error in viewerErrors)
        {
            yield return error;
        }

        if (configuration.Http.Address is { Length: > 0 } address && !IPAddress.TryParse(address, out _))
        {
            yield return $"http.address: invalid IP address '{address}'. Specify this replica's IP address, such as 10.0.0.7";
        }
    }

    private static IEnumerable<string> ValidateLimits(OperatorConfiguration configuration)
    {
        if (configuration.Limits.ClustersDisruptedAtOnce < 1)
        {
            yield return $"limits.clustersDisruptedAtOnce: must be at least 1, but is {configuration.Limits.ClustersDisruptedAtOnce}. "
                + "To stop the operator, see docs/git/drift.md#emergency-stop";
        }

        if (configuration.Limits.ClustersChangedAtOnce < 0)
        {
            yield return $"limits.clustersChangedAtOnce: {configuration.Limits.ClustersChangedAtOnce} is negative. Specify a "
                + "number of clusters, or 0 for no limit";
        }

        var byteLimits = new[] { ("diskBytes", configuration.Limits.DiskBytes), ("memoryBytes", configuration.Limits.MemoryBytes) };
        foreach (var (option, bytes) in byteLimits)
        {
            var hasExplicitLimit = bytes != 0;
            var isOutOfRange = bytes is < MinLimitBytes or > MaxLimitBytes;
            if (hasExplicitLimit && isOutOfRange)
            {
                yield return $"limits.{option}: {bytes} is out of range. Specify at least 1048576 bytes, or 0 to use the pod's limit";
            }
        }
    }

    private static IEnumerable<string> ValidateTiming(TimingConfiguration timing) =>
        [
            .. ValidateMinimum("timing.statusWindow", timing.StatusWindow, TimeSpan.Zero),
            .. ValidateMinimum("timing.grace", timing.Grace, MinSettle),
            .. ValidateMinimum("timing.settle", timing.Settle, MinSettle),
            .. ValidateMinimum("timing.staleness", timing.Staleness, MinStaleness),
            .. ValidateMinimum("timing.resync", timing.Resync, TimeSpan.FromSeconds(1)),
        ];

    private static IEnumerable<string> ValidateLeaderElection(LeaderElectionConfiguration election) =>
        [
            .. ValidateOptionalName("leaderElection.namespace", election.Namespace),
            .. ValidateOptionalName("leaderElection.name", election.Name),
            .. ValidateMinimum("leaderElection.renewDeadline", election.RenewDeadline, TimeSpan.FromSeconds(2)),
            .. ValidateMinimum("leaderElection.retryPeriod", election.RetryPeriod, TimeSpan.FromMilliseconds(100)),
            .. ValidateLeaseTiming(election),
        ];

    private static IEnumerable<string> ValidateLeaseTiming(LeaderElectionConfiguration election)
    {
        if (election.LeaseDuration - election.RenewDeadline < LeaseOptions.MinMargin)
        {
            yield return $"leaderElection.leaseDuration: {election.LeaseDuration.TotalSeconds} s is too short. "
                + $"The duration must be at least {LeaseOptions.MinMargin.TotalSeconds} s longer than renewDeadline "
                + $"({election.RenewDeadline.TotalSeconds} s), so that in-flight requests can finish before the Lease expires";
        }

        if (election.RetryPeriod > election.MaxRetryPeriod)
        {
            yield return $"leaderElection.retryPeriod: {election.RetryPeriod.TotalSeconds} s is too long. "
                + $"The period must not exceed half of renewDeadline ({election.RenewDeadline.TotalSeconds} s)";
        }
    }

    private static IEnumerable<string> ValidateOptionalName(string path, string name) =>
        name.Length == 0 || IsValidName(name)
            ? []
            : [$"{path}: invalid name '{name}'. Use at most 63 lowercase letters, digits or hyphens"];

    internal static IEnumerable<string> ValidateMinimum(string path, TimeSpan value, TimeSpan minimum) =>
        value >= minimum ? [] : [$"{path}: {value.TotalSeconds} s is too short. The minimum is {minimum.TotalSeconds} s"];

    private static bool IsFullHttpUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "https" or "http" && text == url.AbsoluteUri;

    internal static bool IsValidName(string text) => NamePattern().IsMatch(text);

    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\z")]
    private static partial Regex NamePattern();
}
