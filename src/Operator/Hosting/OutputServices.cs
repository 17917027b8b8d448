using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Operator.Outputs.Events;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Outputs.Metrics;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.Operator.Webhooks;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Hosting;

internal static class OutputServices
{
    /// <summary>
    /// The maximum number of concurrent writes to status branches. Each write needs a Git process of about 45 MB, and many repositories
    /// need a write at the same time after startup. If this many writes hang on unresponsive Git servers, the status updates of other
    /// repositories must wait.
    /// </summary>
    private const int MaxConcurrentStatusWrites = 8;

    public static IServiceCollection AddEvents(this IServiceCollection services, OperatorConfiguration configuration) =>
        services.AddSingleton<KubernetesIdentity>().AddSingleton(provider => CreateEventWriter(provider, configuration));

    private static EventWriter CreateEventWriter(IServiceProvider provider, OperatorConfiguration configuration)
    {
        Task<V1ObjectReference?> FindCustomResourceAsync(ClusterKey cluster, CancellationToken cancellationToken)
        {
            if (provider.GetRequiredService<OperatorState>().Applied.References.TryGetValue(cluster, out var appliedObject))
            {
                return Task.FromResult<V1ObjectReference?>(appliedObject);
            }

            var mirror = provider.GetServices<CustomResourceMirror>().FirstOrDefault(candidate => candidate.Domain == cluster.Domain);
            return mirror is null
                ? Task.FromResult<V1ObjectReference?>(null)
                : mirror.WaitForResourceReferenceAsync(cluster, cancellationToken);
        }

        Func<ClusterKey, CancellationToken, Task<V1ObjectReference?>> findReference = FindCustomResourceAsync;
        return provider.Create<EventWriter>(configuration.Kinds, findReference);
    }

    public static IServiceCollection AddCustomResources(this IServiceCollection services, OperatorConfiguration configuration)
    {
        var repositories = configuration
            .Repositories.Select(repository => (Location: DescribeLocation(repository), Policy: configuration.GetPolicy(repository)))
            .ToImmutableArray();
        foreach (var kind in configuration.Kinds.Where(kind => kind.Projected is not null))
        {
            services.AddSingleton<CustomResourceMirror>(provider =>
                new(
                    provider.GetRequiredService<ApiConnection>().Client,
                    provider.GetRequiredService<KubernetesCache>(),
                    kind,
                    new(kind, repositories),
                    provider.GetRequiredService<OperatorState>(),
                    provider.GetRequiredService<EventWriter>().Write,
                    provider.GetRequiredService<TimeProvider>(),
                    provider.GetRequiredService<ILogger<CustomResourceMirror>>()
                )
                {
                    IsManagedHere = configuration.Shard.Shard.Contains,
                }
            );
        }

        return services;
    }

    private static string DescribeLocation(RepositoryConfiguration repository) =>
        repository.Path.Length > 0 ? $"{repository.Url} (folder {repository.Path})" : repository.Url;

    public static IServiceCollection AddStatusBranches(this IServiceCollection services, OperatorConfiguration configuration)
    {
        var writeSlots = new SemaphoreSlim(MaxConcurrentStatusWrites);
        return services
            .AddScoped((provider, repository) => OpenStatusBranchIfEnabled(provider, configuration, repository))
            .AddScoped((provider, repository) => CreateStatusWriterIfEnabled(provider, configuration, repository, writeSlots))
            .AddByRepository<StatusBranchWriter>();
    }

    private static StatusBranch? OpenStatusBranchIfEnabled(
        IServiceProvider provider,
        OperatorConfiguration configuration,
        RepositoryConfiguration repository
    )
    {
        if (!repository.WriteBack)
        {
            return null;
        }

        return StatusBranch.Open(
            configuration.GetStateFolder(repository, "status"),
            RepositoryServices.CreateRemoteOptions(provider, repository),
            provider.GetRequiredService<GitNetwork>(),
            configuration.GetStatusId(repository)
        );
    }

    private static StatusBranchWriter? CreateStatusWriterIfEnabled(
        IServiceProvider provider,
        OperatorConfiguration configuration,
        RepositoryConfiguration repository,
        SemaphoreSlim writeSlots
    )
    {
        if (!repository.WriteBack)
        {
            return null;
        }

        // A manual edit of a cluster's custom resource counts as drift, so the status branch reports it together with the cluster's
        // other drift.
        var mirrors = provider.GetServices<CustomResourceMirror>().ToList();
        ImmutableArray<DriftEntry> ListManualEdits(ClusterKey cluster) => [.. mirrors.SelectMany(mirror => mirror.GetDrifts(cluster))];

        var state = provider.GetRequiredService<OperatorState>();
        var writer = new StatusBranchWriter(
            repository.Name,
            state,
            new StatusTree(repository.Name, state.Clusters, ListManualEdits),
            provider.GetRequiredService<StatusBranch>(),
            writeSlots,
            cancellationToken => GetWriterIdAsync(provider, configuration, repository, cancellationToken),
            configuration.Timing.StatusWindow,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<StatusBranchWriter>>()
        )
        {
            RunWithinMemoryBudget = provider.GetRequiredService<RepositoryMemory>().ReadEarlierStatusFilesAsync,
        };
        mirrors.ForEach(mirror => mirror.ManualEditsChanged += writer.Notify);
        return writer;
    }

    /// <summary>
    /// Returns the ID that marks this operator as the owner of a status branch. If <c>statusBranch</c> is set, the ID includes the shard
    /// index. Without the index, shards that are configured with the same branch would delete each other's files.
    /// </summary>
    private static async Task<string?> GetWriterIdAsync(
        IServiceProvider provider,
        OperatorConfiguration configuration,
        RepositoryConfiguration repository,
        CancellationToken cancellationToken
    )
    {
        var clusterUid = await provider.GetRequiredService<KubernetesIdentity>().ReadUidAsync(cancellationToken);
        if (clusterUid is null)
        {
            return null;
        }

        var shardsMayShareBranch = repository.StatusBranch.Length > 0 && configuration.Shard.Of > 1;
        return shardsMayShareBranch ? $"{clusterUid} shard {configuration.Shard.Index}" : clusterUid;
    }

    public static IServiceCollection AddHttp(this IServiceCollection services, OperatorConfiguration configuration)
    {
        var (@namespace, leaseName) = configuration.LeaseKey;
        return services
            .AddSingleton(
                new HttpOptions(
                    configuration.InstanceId,
                    $"{@namespace}/{leaseName}",
                    configuration.Http.Endpoint,
                    configuration.Http.HealthEndpoint,
                    configuration.Http.Page,
                    configuration.Http.FindAdvertisedPageUrl,
                    [.. configuration.Http.Viewers.Select(viewer => viewer.Viewer)],
                    (viewer, namespaces) =>
                        PlanSettings.RenderVisibleSettings(configuration, viewer.CanViewSettings, namespaces, viewer.Namespaces),
                    [KubernetesCallMetrics.MeterName, .. configuration.Modules.SelectMany(module => module.Meters)]
                )
                {
                    CommonId = configuration.OperatorId,
                    Shard = (configuration.Shard.Shard.Index, configuration.Shard.Shard.Of),
                    PublicHost = Uri.TryCreate(configuration.Http.PageUrl, UriKind.Absolute, out var pageUrl) ? pageUrl.IdnHost : null,
                }
            )
            .AddSingleton(provider =>
                provider.Create<ViewerFilter>(
                    provider.GetRequiredService<HttpOptions>().Viewers,
                    provider.GetRequiredService<OperatorState>().Leadership
                )
            )
            .AddSingleton<HttpEndpoint>()
            .AddSingleton<StartReport>();
    }

    /// <param name="monotonicClock">The time source for scheduling repository polls.</param>
    /// <param name="wallClock">
    /// The wall clock for checking signature timestamps. It is passed explicitly because the scheduler registers its own time provider.
    /// </param>
    public static IServiceCollection AddWebhooksAndPollTriggers(
        this IServiceCollection services,
        OperatorConfiguration configuration,
        TimeProvider monotonicClock,
        TimeProvider wallClock
    ) =>
        services
            .AddSingleton(provider => provider.Create<PollHints>(monotonicClock))
            .AddSingleton<RolloutWaker>()
            .AddSingleton<OnDemandPolls>()
            .AddSingleton<IAdditionalRoutes, PollRoutes>()
            .AddSingleton(provider => provider.Create<ReconcileRequests>(provider.GetRequiredService<StopSwitch>().OwnConfigMap))
            .AddSingleton<IAdditionalRoutes>(provider => provider.Create<WebhookRoutes>(ListWebhooks(configuration), wallClock));

    private static IEnumerable<Webhook> ListWebhooks(OperatorConfiguration configuration)
    {
        foreach (var repository in configuration.Repositories)
        {
            if (repository.Webhook is { } webhook)
            {
                yield return new(repository.Name, webhook.FindSignatureScheme(repository.PullRequests)!, webhook.SecretFile);
            }
        }
    }
}
