using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Events;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Reconcile.Status.History;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>Registers the services that store cluster reports, decide when a step may run and reconcile the clusters.</summary>
internal static class ClusterServices
{
    public static IServiceCollection AddState(this IServiceCollection services, OperatorConfiguration configuration) =>
        services
            .AddSingleton(new RepositorySnapshots(configuration.Scopes.Select(scope => CreateInitialSnapshot(scope, configuration))))
            .AddSingleton<OperatorState>(provider =>
                new(provider.GetRequiredService<LeadershipState>(), provider.GetRequiredService<RepositorySnapshots>())
                {
                    Applied = new(configuration.AppliedKinds),
                }
            )
            .AddSingleton(provider => provider.GetRequiredService<OperatorState>().Clusters)
            .AddScoped<ReviewedPlans>();

    private static RepositorySnapshot CreateInitialSnapshot(RepositoryScope scope, OperatorConfiguration configuration)
    {
        var repository = configuration.Repositories.FirstOrDefault(candidate => candidate.Name == scope.Name);
        return new(scope.Name, scope.Url)
        {
            Links = repository is null ? null : ForgeLinks.FromUrl(repository.Url, repository.PullRequests?.Forge),
            StatusId = repository is null ? null : configuration.GetStatusId(repository),
        };
    }

    public static IServiceCollection AddChangeControl(this IServiceCollection services, OperatorConfiguration configuration)
    {
        var (@namespace, ownLeaseName) = configuration.LeaseKey;
        var sharedLeaseName = configuration.LeaderElection.GetLeaseKey(configuration.OperatorId, configuration.Kubeconfig).Name;
        List<string> stopConfigMapNames = [ownLeaseName, sharedLeaseName];
        return services
            .AddScoped((provider, repository) => provider.Create<MaintenanceWindows>(repository.Windows))
            .AddByRepository<MaintenanceWindows>()
            .AddSingleton<ChangeSignal>()
            .AddSingleton(new BulkChangeLimit(configuration.Limits.ClustersChangedAtOnce))
            .AddSingleton(provider => provider.Create<DisruptionLimiter>(configuration.Limits.ClustersDisruptedAtOnce))
            .AddSingleton(provider => provider.Create<StopSwitch>(@namespace, stopConfigMapNames))
            .AddSingleton<IChangeControl>(provider => CreateChangeControl(provider, configuration));
    }

    private static OperatorChangeControl CreateChangeControl(IServiceProvider provider, OperatorConfiguration configuration)
    {
        var reports = provider.GetRequiredService<ClusterReportStore>();
        var windowsByRepository = provider.GetByRepository<MaintenanceWindows>().ToDictionary();
        windowsByRepository[AppliedSource.Name] = provider.Create<MaintenanceWindows>(configuration.AppliedObjects.Windows);
        var stopSwitch = provider.GetRequiredService<StopSwitch>();
        var findMaintenanceWindows = (ClusterKey cluster) =>
            reports.FindRepository(cluster) is { } repositoryName ? windowsByRepository.GetValueOrDefault(repositoryName) : null;
        return provider.Create<OperatorChangeControl>(() => stopSwitch.StopDenial, findMaintenanceWindows);
    }

    public static IServiceCollection AddDomains(this IServiceCollection services, OperatorConfiguration configuration)
    {
        if (configuration.Recording.Length > 0)
        {
            services.AddSingleton(provider => provider.Create<PassRecorder>(configuration.Recording));
        }

        services.AddSingleton(provider => CreateDomainServices(provider, configuration));
        foreach (var module in configuration.Modules.Where(module => module.IsEnabled))
        {
            foreach (var kind in module.Kinds.Where(kind => kind.DefinesCluster))
            {
                services.AddSingleton<IClusterDomain>(provider =>
                    module.NeedsSecrets && configuration.SecretsDenied is { } denialReason
                        ? new UnreadDomain(kind.Domain, denialReason)
                        : module.CreateDomain(kind, provider.GetRequiredService<DomainServices>())
                );
            }
        }

        return services;
    }

    private static DomainServices CreateDomainServices(IServiceProvider provider, OperatorConfiguration configuration) =>
        new(
            provider.GetRequiredService<ApiConnection>().Client,
            provider.GetRequiredService<KubernetesCache>(),
            new(configuration.OperatorId),
            provider.GetRequiredService<LeadershipState>(),
            new() { Resync = configuration.Timing.Resync },
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILoggerFactory>()
        )
        {
            GracePeriod = configuration.Timing.Grace,
            SettleTime = configuration.Timing.Settle,
            ChangeControl = provider.GetRequiredService<IChangeControl>(),
            Restarts = new(
                () => provider.GetRequiredService<StopSwitch>().OwnConfigMap.Current?.GetAnnotation(ClusterManifest.RestartAnnotation),
                provider.GetRequiredService<TimeProvider>()
            ),
            StepLimiter = new(StepConcurrencyLimiter.DefaultLimit, provider.GetRequiredService<TimeProvider>()),
            Notify = provider.GetRequiredService<EventWriter>().Write,
            Connections = provider.GetService<PodConnections>(),
            IsReadOnly = configuration.IsReadOnly,
            Recorder = provider.GetService<PassRecorder>(),
            Namespace = configuration.OperatorNamespace,
            SecretsDeniedReason = configuration.SecretsDenied,
        };

    public static IServiceCollection AddClusters(this IServiceCollection services, OperatorConfiguration configuration) =>
        services
            .AddSingleton(new RepositoryScopes(configuration.Scopes))
            .AddSingleton(provider =>
                provider.Create<ClusterSupervisor>(
                    configuration.Shard.Shard,
                    new Action<ClusterEvent>(provider.GetRequiredService<EventWriter>().Write)
                )
            )
            .AddSingleton(provider => provider.Create<AlertPreviewer>(configuration.AlertPreview.Settings))
            .AddSingleton<OrphanRenewal>();
}
