using GitOpsOperator.Drift.Cache.Watching;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.Requests;

/// <summary>
/// Processes reconcile requests one at a time. For each request, the operator polls the repositories and reconciles the target cluster,
/// even if the cluster is in backoff after failures. Safety rules, maintenance windows and limits still apply.
/// </summary>
/// <param name="configMap">The ConfigMap that holds the request annotation.</param>
internal sealed partial class ReconcileRequests(
    WatchedConfigMap configMap,
    OnDemandPolls polls,
    ClusterSupervisor clusters,
    OperatorState state,
    TimeProvider time,
    ILogger<ReconcileRequests> logger
)
{
    /// <summary>
    /// How long to wait for a reconcile request to finish before starting the next request. A slower request continues in the background.
    /// </summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private string? RequestValue => configMap.Current?.GetAnnotation(ReconcileRequest.Annotation);

    /// <summary>Processes requests until canceled. Only the active replica runs this method.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await configMap.WaitAsync(_ => RequestValue is { } value && value != state.HandledRequest?.Value, cancellationToken);
            if (RequestValue is { } annotation)
            {
                state.HandledRequest = await HandleRequestAsync(ReconcileRequest.Parse(annotation), cancellationToken);
            }
        }
    }

    private async Task<HandledRequest> HandleRequestAsync(ReconcileRequest request, CancellationToken cancellationToken)
    {
        var repositoryNames = state.Repositories.All.Select(repository => repository.Name).ToImmutableArray();
        var cluster = ClusterKey.TryParse(request.Target, out var key) ? key : (ClusterKey?)null;
        var repositories = FindRepositories(request.Target, cluster, repositoryNames);
        if (repositories.IsEmpty)
        {
            var knownClusterNames = state.Clusters.All.Select(report => report.Cluster.ToString()).ToList();
            var error = cluster is null
                ? $"unknown repository '{request.Target}'. Configured repositories: {string.Join(", ", repositoryNames)}"
                : $"no repository defines {cluster}. {ClusterNameHint.SuggestKnownClusters(cluster.Value, knownClusterNames)}";
            return new(request.Value, Repositories: [], error);
        }

        LogRequested(string.Join(", ", repositories), cluster?.ToString() ?? "none");
        using var timeout = new TimeLimit(RequestTimeout, time, cancellationToken);
        try
        {
            await polls.PollAsync(repositories, timeAlreadyWaited: TimeSpan.Zero, timeout.Token);
            if (cluster is { } targetKey)
            {
                await clusters.ReconcileNowAsync(targetKey).WaitAsync(timeout.Token);
            }

            return new(request.Value, repositories, null);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new(request.Value, repositories, $"the reconcile request is still running after {RequestTimeout.TotalSeconds:0} s")
            {
                IsInProgress = true,
            };
        }
    }

    private ImmutableArray<string> FindRepositories(string? target, ClusterKey? cluster, ImmutableArray<string> repositoryNames)
    {
        if (target is null)
        {
            return repositoryNames;
        }

        if (cluster is { } key)
        {
            return state.Clusters.FindRepository(key) is { } repository ? [repository] : [];
        }

        return repositoryNames.Contains(target) ? [target] : [];
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "reconcile requested (repositories: {Repositories}, cluster: {Cluster})")]
    private partial void LogRequested(string repositories, string cluster);
}
