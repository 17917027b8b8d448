using GitOpsOperator.Operator.State;

namespace GitOpsOperator.Cli.Results;

/// <param name="Cluster">The selected cluster, or null for all clusters in the namespace.</param>
/// <param name="Namespace">The selected namespace, or null for all namespaces.</param>
internal sealed record ClusterSelection(ClusterKey? Cluster, string? Namespace)
{
    public bool IsEverything => Cluster is null && Namespace is null;

    public bool Contains(string? name) => IsEverything || (ClusterKey.TryParse(name ?? "", out var key) && Contains(key));

    public bool Contains(ClusterKey cluster)
    {
        if (Cluster is { } selectedKey)
        {
            return cluster == selectedKey;
        }

        return Namespace is null || cluster.Namespace == Namespace;
    }

    /// <exception cref="CommandException">The argument is not a valid cluster name.</exception>
    public static ClusterSelection Parse(string? name, string? @namespace)
    {
        if (name is null)
        {
            return new(Cluster: null, @namespace);
        }

        if (ClusterKey.TryParse(name, out var key, @namespace))
        {
            return new(key, @namespace);
        }

        if (ClusterKey.TryParse(name, out var conflictingKey))
        {
            throw new CommandException(
                $"Conflicting namespaces: '{name}' is in namespace {conflictingKey.Namespace}, but --namespace is {@namespace}"
            );
        }

        throw new CommandException(
            $"Invalid cluster name '{name}'. Use KIND/NAME or KIND/NAMESPACE/NAME, such as etcd/orders or etcd/shop/orders"
        );
    }

    /// <summary>Returns the name with the namespace of <c>--namespace</c>. Without that flag, the name is returned as it is.</summary>
    /// <exception cref="CommandException">The flag is set, and the name is not a valid cluster name.</exception>
    public static string Qualify(string name, string? @namespace) =>
        @namespace is not null && Parse(name, @namespace).Cluster is { } key ? $"{key.Domain}/{key.Namespace}/{key.Name}" : name;

    /// <exception cref="CommandException">The operator does not know the named cluster.</exception>
    public IEnumerable<ClusterReportDto> SelectReports(OperatorStatusDto status)
    {
        if (Cluster is { } selectedKey)
        {
            return [GetReportOrThrow(selectedKey, status)];
        }

        return (status.Clusters ?? []).Where(report => ClusterKey.TryParse(report.Cluster, out var key) && Contains(key));
    }

    /// <exception cref="CommandException">The operator does not know the cluster.</exception>
    public static ClusterReportDto GetReportOrThrow(ClusterKey cluster, OperatorStatusDto status) =>
        status.Clusters?.Find(report => report.Cluster == cluster.ToString())
        ?? throw new CommandException(DescribeUnknownCluster(cluster, status));

    private static string DescribeUnknownCluster(ClusterKey selectedKey, OperatorStatusDto status)
    {
        var reports = status.Clusters ?? [];
        var hint = ClusterNameHint.SuggestKnownClusters(selectedKey, [.. reports.Select(report => report.Cluster)]);
        var unsyncedRepositories = (status.Repositories ?? []).Where(repository =>
            repository.Error is not null || repository.Polled is null
        );
        var syncProblems = unsyncedRepositories.Select(repository => $". Repository {repository.Name} {DescribeSyncProblem(repository)}");
        var appliedHint = status.ServesAppliedObjects()
            ? ". If you have applied its object, kubectl describe shows why it has no cluster"
            : "";
        return $"Unknown cluster {selectedKey}. {hint}{string.Concat(syncProblems)}{appliedHint}";
    }

    private static string DescribeSyncProblem(RepositoryStatusDto repository) =>
        repository.Error is { } error ? $"cannot be synced: {error}" : "has not been read yet";
}
