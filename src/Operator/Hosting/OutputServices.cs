using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Operator.Outputs.Events;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Outputs.Metrics;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Operator.Webhooks;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Git.Status;
using k8s.Models;
using Quartz;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>Registers the services that publish the operator's state.</summary>
internal static class OutputServices
{
    /// <summary>
    /// The maximum number of concurrent writes to status branches. Each write needs a Git process of about 45 MB, and many repositories
    /// need a write at the same time after startup. If this many writes hang on unresponsive Git servers, the status updates of other
    /// repositories must wait.
    /// </summary>
    private const int StatusBranchesAtOnce = 8;

    public static IServiceCollection AddEvents(this IServiceCollection services, OperatorConfiguration configuration) =>
        services
            .AddSingleton<KubernetesIdentity>(provider =>
                new(provider.GetRequiredService<ApiConnection>().Client, provider.GetRequiredService<ILogger<KubernetesIdentity>>())
            )
            .AddSingleton<EventWriter>(provider =>
                new(
                    provider.GetRequiredService<ApiConnection>().Client,
                    configuration.Kinds,
                    (cluster, cancellationToken) =>
                        provider.GetServices<CustomResourceMirror>().FirstOrDefault(mirror => mirror.Domain == cluster.Domain) is { } mirror
                            ? mirror.FindAsync(cluster, cancellationToken)
                            : Task.FromResult<V1ObjectReference?>(null),
                    provider.GetRequiredService<LeadershipState>(),
                    provider.GetRequiredService<TimeProvider>(),
                    provider.GetRequiredService<ILogger<EventWriter>>()
                )
            );

    public static IServiceCollection AddCustomResources(this IServiceCollection services, OperatorConfiguration configuration)
    {
        var repositories = configuration
            .Repositories.Select(repository =>
                (
                    repository.Path.Length > 0 ? $"{repository.Url} (folder {repository.Path})" : repository.Url,
                    configuration.PolicyOf(repository)
                )
            )
            .ToImmutableArray();
        foreach (
            var (kind, projected) in configuration.Kinds.Where(kind => kind.Projected is not null).Select(kind => (kind, kind.Projected!))
        )
        {
            services.AddSingleton<CustomResourceMirror>(provider =>
                new(
                    provider.GetRequiredService<ApiConnection>().Client,
                    provider.GetRequiredService<KubernetesCache>(),
                    projected,
                    new(kind, repositories),
                    provider.GetRequiredService<OperatorState>(),
                    provider.GetRequiredService<EventWriter>().Write,
                    provider.GetRequiredService<TimeProvider>(),
                    provider.GetRequiredService<ILogger<CustomResourceMirror>>()
                )
                {
                    IsManagedHere = configuration.Shard.Shard.Has,
                }
            );
        }

        return services;
    }

    public static IServiceCollection AddStatusBranches(this IServiceCollection services, OperatorConfiguration configuration)
    {
        var slots = new SemaphoreSlim(StatusBranchesAtOnce);
        foreach (var repository in configuration.Repositories.Where(repository => repository.WriteBack))
        {
            services.AddKeyedSingleton(
                repository.Name,
                (provider, _) =>
                    StatusBranch.Open(
                        configuration.FolderOf(repository, "status"),
                        RepositoryServices.RemoteOf(provider, repository),
                        provider.GetRequiredService<GitNetwork>(),
                        configuration.StatusIdOf(repository)
                    )
            );
            services.AddSingleton(provider =>
            {
                // A manual edit of a cluster's custom resource counts as drift, so the status branch reports it together with the cluster's
                // other drift.
                var mirrors = provider.GetServices<CustomResourceMirror>().ToList();
                var state = provider.GetRequiredService<OperatorState>();
                var writer = new StatusBranchWriter(
                    repository.Name,
                    state,
                    new(repository.Name, state.Clusters, cluster => [.. mirrors.SelectMany(mirror => mirror.DriftsOf(cluster))]),
                    provider.GetRequiredKeyedService<StatusBranch>(repository.Name),
                    slots,
                    cancellationToken => WriterIdAsync(provider, configuration, repository, cancellationToken),
                    configuration.Timing.StatusWindow,
                    provider.GetRequiredService<TimeProvider>(),
                    provider.GetRequiredService<ILogger<StatusBranchWriter>>()
                )
                {
                    WithinBudget = provider.GetRequiredKeyedService<RepositoryMemory>(repository.Name).ReadEarlierFilesAsync,
                };
                foreach (var mirror in mirrors)
                {
                    mirror.HandEditsChanged += writer.Notify;
                }

                return writer;
            });
        }

        return services;
    }

    /// <summary>
    /// Returns the ID that marks this operator as the owner of a status branch. If <c>statusBranch</c> is set, the ID includes the shard
    /// index. Without the index, shards that are configured with the same branch would delete each other's files.
    /// </summary>
    private static async Task<string?> WriterIdAsync(
        IServiceProvider provider,
        OperatorConfiguration configuration,
        RepositoryConfiguration repository,
        CancellationToken cancellationToken
    )
    {
        var cluster = await provider.GetRequiredService<KubernetesIdentity>().ReadAsync(cancellationToken);
        var mayBeShared = repository.StatusBranch.Length > 0 && configuration.Shard.Of > 1;
        return cluster is not null && mayBeShared ? $"{cluster} shard {configuration.Shard.Index}" : cluster;
    }

    /// <summary>Registers the HTTP endpoints for probes, metrics and the web UI.</summary>
    public static IServiceCollection AddHttp(this IServiceCollection services, OperatorConfiguration configuration)
    {
        var (@namespace, name) = configuration.SharedObject;
        return services
            .AddSingleton(
                new HttpOptions(
                    configuration.InstanceId,
                    $"{@namespace}/{name}",
                    configuration.Http.Endpoint,
                    configuration.Http.HealthEndpoint,
                    configuration.Http.Page,
                    configuration.Http.PageAt,
                    [.. configuration.Http.Viewers.Select(viewer => viewer.Viewer)],
                    (shows, namespaces) => PlanSettings.Write(configuration, shows, namespaces),
                    [KubernetesCallMetrics.MeterName, .. configuration.Modules.SelectMany(module => module.Meters)]
                )
                {
                    CommonId = configuration.OperatorId,
                    Shard = (configuration.Shard.Shard.Index, configuration.Shard.Shard.Of),
                    PublicHost = Uri.TryCreate(configuration.Http.PageUrl, UriKind.Absolute, out var page) ? page.IdnHost : null,
                }
            )
            .AddSingleton<HttpEndpoint>()
            .AddSingleton<StartReport>()
            .AddHostedService(provider => provider.GetRequiredService<HttpEndpoint>());
    }

    /// <param name="time">The time source for scheduling repository polls.</param>
    /// <param name="clock">
    /// The wall clock for checking signature timestamps. It is passed explicitly because the scheduler registers its own time provider.
    /// </param>
    public static IServiceCollection AddWebhooks(
        this IServiceCollection services,
        OperatorConfiguration configuration,
        TimeProvider time,
        TimeProvider clock
    ) =>
        services
            .AddSingleton<PollHints>(provider => new(provider.GetRequiredService<ISchedulerFactory>(), time))
            .AddSingleton<RolloutWaker>(provider =>
                new(
                    configuration
                        .Repositories.Where(repository => repository.Waves.Count > 0)
                        .ToDictionary(
                            repository => repository.Name,
                            repository => provider.GetRequiredKeyedService<RepositoryRollout>(repository.Name)
                        ),
                    provider.GetRequiredService<OperatorState>(),
                    provider.GetRequiredService<PollHints>(),
                    provider.GetRequiredService<TimeProvider>()
                )
            )
            .AddSingleton<OnDemandPolls>(provider =>
                new(
                    provider.GetRequiredService<PollHints>(),
                    provider.GetRequiredService<OperatorState>().Repositories,
                    provider.GetRequiredService<TimeProvider>()
                )
            )
            .AddSingleton<IAdditionalRoutes>(provider => new PollRoutes(
                provider.GetRequiredService<OnDemandPolls>(),
                provider.GetRequiredService<OperatorState>(),
                new(provider.GetRequiredService<HttpOptions>().Viewers, provider.GetRequiredService<ILogger<ViewerFilter>>()),
                provider.GetRequiredService<TimeProvider>()
            ))
            .AddSingleton<ReconcileRequests>(provider =>
                new(
                    provider.GetRequiredService<StopSwitch>().Map,
                    provider.GetRequiredService<OnDemandPolls>(),
                    provider.GetRequiredService<ClusterSupervisor>(),
                    provider.GetRequiredService<OperatorState>(),
                    provider.GetRequiredService<TimeProvider>(),
                    provider.GetRequiredService<ILogger<ReconcileRequests>>()
                )
            )
            .AddSingleton<IAdditionalRoutes>(provider => new WebhookRoutes(
                configuration
                    .Repositories.Where(repository => repository.Webhook is not null)
                    .Select(repository => new Webhook(
                        repository.Name,
                        repository.Webhook!.Signature(repository.PullRequests)!,
                        repository.Webhook.SecretFile
                    )),
                provider.GetRequiredService<PollHints>(),
                provider.GetRequiredService<LeadershipState>(),
                clock,
                provider.GetRequiredService<ILogger<WebhookRoutes>>()
            ));
}
