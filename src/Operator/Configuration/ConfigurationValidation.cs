using System.Collections.Immutable;
using System.Net;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Finds every error of a configuration, so that a person fixes them at once.</summary>
internal static partial class ConfigurationValidation
{
    private static readonly TimeSpan SettleFloor = TimeSpan.FromSeconds(5);

    /// <summary>Less than the time that a healthy API server may take for an answer would stop everything now and then.</summary>
    private static readonly TimeSpan StalenessFloor = TimeSpan.FromSeconds(3);

    public static IEnumerable<string> Errors(OperatorConfiguration configuration)
    {
        if (!NamePattern().IsMatch(configuration.OperatorId))
        {
            yield return $"operatorId: '{configuration.OperatorId}' is no name; allowed are lower-case letters, digits and '-', 63 at most";
        }

        if (configuration.Kubeconfig.Length > 0 && !File.Exists(configuration.Kubeconfig))
        {
            yield return $"kubeconfig: {configuration.Kubeconfig} does not exist";
        }

        foreach (var domain in configuration.Modules.Select(module => module.Options).OfType<DomainOptions>())
        {
            foreach (var error in domain.Errors())
            {
                yield return $"{domain.Section}.{error}";
            }
        }

        if (configuration.Repositories.Count == 0)
        {
            yield return "repositories: none is given; the operator needs at least one with a name and a url";
        }

        foreach (var name in configuration.Repositories.GroupBy(repository => repository.Name).Where(group => group.Count() > 1))
        {
            yield return $"repositories: the name '{name.Key}' is given {name.Count()} times; each needs its own";
        }

        foreach (
            var same in configuration
                .Repositories.Where(repository => repository.WriteBack)
                .GroupBy(repository => (RepositoryUrl.IdentityOf(repository.Url), configuration.StatusIdOf(repository)))
                .Where(group => group.Count() > 1)
        )
        {
            yield return $"repositories: {string.Join(" and ", same.Select(repository => $"'{repository.Name}'"))} are of one repository "
                + $"and would write the same branch {StatusBranch.Prefix}{same.Key.Item2}; give each its own statusBranch, such as "
                + $"{StatusBranch.Prefix}{same.Last().Name}";
        }

        foreach (var name in configuration.Namespaces.Where(name => !NamePattern().IsMatch(name ?? "")))
        {
            yield return $"namespaces: '{name}' is no name of a namespace; allowed are lower-case letters, digits and '-', 63 at most";
        }

        foreach (var name in configuration.Namespaces.GroupBy(name => name).Where(group => group.Count() > 1))
        {
            yield return $"namespaces: '{name.Key}' is given {name.Count()} times";
        }

        foreach (
            var error in configuration.Repositories.SelectMany(
                (repository, index) =>
                    Errors(repository, $"repositories[{index}]", configuration.Modules)
                        .Concat(repository.Webhook?.Errors($"repositories[{index}].webhook", configuration.Http) ?? [])
            )
        )
        {
            yield return error;
        }

        foreach (
            var repository in configuration.Repositories.Where(repository =>
                repository.WriteBack && repository.Ref.EndsWith($"gitops-status/{configuration.OperatorId}", StringComparison.Ordinal)
            )
        )
        {
            yield return $"repositories: {repository.Name} follows the branch {repository.Ref}, to which the operator writes the status; "
                + "follow another one";
        }

        if (configuration.Http.Listen.Length > 0 && configuration.Http.Endpoint is null)
        {
            yield return $"http.listen: '{configuration.Http.Listen}' is no address with a port; write for example 127.0.0.1:8080 "
                + "or *:8080";
        }

        if (
            configuration.Http.PageUrl is { Length: > 0 } page
            && !(Uri.TryCreate(page, UriKind.Absolute, out var url) && url.Scheme is "https" or "http" && page == url.AbsoluteUri)
        )
        {
            yield return $"http.pageUrl: '{page}' is no address of a page; write for example https://gitops.example.com/";
        }

        if (configuration.Http is { Endpoint: { } endpoint, HealthEndpoint: null })
        {
            yield return $"http.healthPort: {configuration.Http.HealthPort} is no port beside http.listen's {endpoint.Port}; give "
                + "another one, such as 8081";
        }

        if (configuration.Http is { Listen: "", HealthPort: not 0 })
        {
            yield return $"http.healthPort: {configuration.Http.HealthPort} is at the address of http.listen, and that is empty; give "
                + "it, for example *:8080";
        }

        foreach (
            var error in configuration.Http.Viewers.SelectMany(
                (viewer, index) => viewer.Errors($"http.viewers[{index}]", configuration.Repositories.Select(repository => repository.Name))
            )
        )
        {
            yield return error;
        }

        if (configuration.Http.Address is { Length: > 0 } address && !IPAddress.TryParse(address, out _))
        {
            yield return $"http.address: '{address}' is no IP address; give this replica's own, such as 10.0.0.7";
        }

        if (configuration.Limits.ClustersDisruptedAtOnce < 1)
        {
            yield return $"limits.clustersDisruptedAtOnce: {configuration.Limits.ClustersDisruptedAtOnce} would let nothing be done; "
                + "to stop the operator see docs/operations.md";
        }

        if (configuration.Limits.ClustersChangedAtOnce < 0)
        {
            yield return $"limits.clustersChangedAtOnce: {configuration.Limits.ClustersChangedAtOnce} is less than nothing; give a "
                + "number of clusters, or 0 for any number";
        }

        foreach (
            var (option, bytes) in new[]
            {
                ("diskBytes", configuration.Limits.DiskBytes),
                ("memoryBytes", configuration.Limits.MemoryBytes),
            }
        )
        {
            if (bytes is not (0 or (>= 1 << 20 and <= 1L << 60)))
            {
                yield return $"limits.{option}: {bytes} is out of range; give bytes, at least 1048576, or 0 for what the pod has";
            }
        }

        foreach (var error in configuration.Shard.Errors(configuration))
        {
            yield return error;
        }

        foreach (var error in Errors(configuration.Timing).Concat(Errors(configuration.LeaderElection)))
        {
            yield return error;
        }
    }

    private static IEnumerable<string> Errors(RepositoryConfiguration repository, string where, ImmutableArray<IDomainModule> modules)
    {
        if (!NamePattern().IsMatch(repository.Name))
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
                && NamePattern().IsMatch(repository.StatusBranch[StatusBranch.Prefix.Length..])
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
                && NamePattern().IsMatch(@namespace)
                && NamePattern().IsMatch(account)
            )
        )
        {
            yield return $"{where}.impersonate: '{repository.Impersonate}' is no service account; write NAMESPACE/NAME";
        }

        foreach (var former in repository.FormerUrls.Where(former => former is not { Length: > 0 }))
        {
            yield return $"{where}.formerUrls: '{former}' is no URL";
        }

        if (repository.TokenFile.Length > 0 && !File.Exists(repository.TokenFile))
        {
            yield return MissingFile.Error($"{where}.tokenFile", repository.TokenFile);
        }

        foreach (
            var (option, file) in ((string, string)[])
                [
                    ("sshKeyFile", repository.SshKeyFile),
                    ("knownHostsFile", repository.KnownHostsFile),
                    ("caFile", repository.CaFile),
                    ("statusAuthor.signingKeyFile", repository.StatusAuthor.SigningKeyFile),
                    ("verify.keys", repository.Verify?.Keys ?? ""),
                    ("verify.openPgpKeys", repository.Verify?.OpenPgpKeys ?? ""),
                ]
        )
        {
            if (file.Length > 0 && !File.Exists(file))
            {
                yield return MissingFile.Error($"{where}.{option}", file);
            }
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

        foreach (var error in AtLeast($"{where}.interval", repository.Interval, TimeSpan.FromSeconds(1)))
        {
            yield return error;
        }

        foreach (var error in AtLeast($"{where}.timeout", repository.Timeout, TimeSpan.FromSeconds(1)))
        {
            yield return error;
        }
    }

    private static IEnumerable<string> Errors(TimingConfiguration timing) =>
        [
            .. AtLeast("timing.statusWindow", timing.StatusWindow, TimeSpan.Zero),
            .. AtLeast("timing.grace", timing.Grace, SettleFloor),
            .. AtLeast("timing.settle", timing.Settle, SettleFloor),
            .. AtLeast("timing.staleness", timing.Staleness, StalenessFloor),
            .. AtLeast("timing.resync", timing.Resync, TimeSpan.FromSeconds(1)),
        ];

    private static IEnumerable<string> Errors(LeaderElectionConfiguration election) =>
        [
            .. Name("leaderElection.namespace", election.Namespace),
            .. Name("leaderElection.name", election.Name),
            .. AtLeast("leaderElection.renewDeadline", election.RenewDeadline, TimeSpan.FromSeconds(2)),
            .. AtLeast("leaderElection.retryPeriod", election.RetryPeriod, TimeSpan.FromMilliseconds(100)),
            .. election.LeaseDuration - election.RenewDeadline >= LeaseTerms.LeastMargin
                ? (string[])[]
                :
                [
                    $"leaderElection.leaseDuration: {election.LeaseDuration.TotalSeconds} s leaves less than "
                        + $"{LeaseTerms.LeastMargin.TotalSeconds} s after the "
                        + $"renewDeadline of {election.RenewDeadline.TotalSeconds} s; a call that was sent at the last moment needs them",
                ],
            .. election.RetryPeriod <= election.LongestRetryPeriod
                ? (string[])[]
                :
                [
                    $"leaderElection.retryPeriod: {election.RetryPeriod.TotalSeconds} s is more than half of the renewDeadline of "
                        + $"{election.RenewDeadline.TotalSeconds} s",
                ],
        ];

    private static IEnumerable<string> Name(string where, string value) =>
        value.Length == 0 || NamePattern().IsMatch(value)
            ? []
            : [$"{where}: '{value}' is no name; allowed are lower-case letters, digits and '-', 63 at most"];

    internal static IEnumerable<string> AtLeast(string where, TimeSpan value, TimeSpan floor) =>
        value >= floor ? [] : [$"{where}: {value.TotalSeconds} s is too short; at least {floor.TotalSeconds} s"];

    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\z")]
    private static partial Regex NamePattern();
}
