using System.Net;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Collects all errors in a configuration, so that the user can fix them in one edit.</summary>
internal static partial class ConfigurationValidation
{
    private static readonly TimeSpan SettleFloor = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The minimum for <c>timing.staleness</c>. If the value were below the API server's normal response time, the operator would
    /// intermittently pause all clusters.
    /// </summary>
    private static readonly TimeSpan StalenessFloor = TimeSpan.FromSeconds(3);

    public static IEnumerable<string> Errors(OperatorConfiguration configuration)
    {
        if (!IsName(configuration.OperatorId))
        {
            yield return $"operatorId: '{configuration.OperatorId}' is no name; allowed are lower-case letters, digits and '-', 63 at most";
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

        foreach (var name in configuration.Namespaces.Where(name => !IsName(name ?? "")))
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
                    RepositoryValidation
                        .Errors(repository, $"repositories[{index}]", configuration.Modules)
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
                + "to stop the operator see docs/git/drift.md#emergency-stop";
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
        value.Length == 0 || IsName(value)
            ? []
            : [$"{where}: '{value}' is no name; allowed are lower-case letters, digits and '-', 63 at most"];

    internal static IEnumerable<string> AtLeast(string where, TimeSpan value, TimeSpan floor) =>
        value >= floor ? [] : [$"{where}: {value.TotalSeconds} s is too short; at least {floor.TotalSeconds} s"];

    internal static bool IsName(string text) => NamePattern().IsMatch(text);

    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\z")]
    private static partial Regex NamePattern();
}
