using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Outputs.Metrics;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>Registers the services for Kubernetes access and leader election.</summary>
internal static class KubernetesServices
{
    /// <summary>The dependency injection key for the leader election on the Lease that all shards share.</summary>
    public const string Shards = "shards";

    /// <summary>Registers a single API connection and a single cache of Kubernetes objects.</summary>
    public static IServiceCollection AddKubernetes(this IServiceCollection services, OperatorConfiguration configuration) =>
        services
            .AddSingleton(provider =>
                ApiConnection.Open(
                    KubernetesAccess.Configuration(configuration.Kubeconfig, configuration.Context),
                    configuration.Timing.Staleness,
                    provider.GetRequiredService<TimeProvider>(),
                    new KubernetesCallMetrics(provider.GetRequiredService<TimeProvider>()),
                    new Impersonation()
                )
            )
            .AddSingleton<KubernetesCache>(provider =>
                new(
                    provider.GetRequiredService<ApiConnection>(),
                    new(configuration.OperatorId),
                    new() { Namespaces = [.. configuration.Namespaces], MaxAge = configuration.Timing.Staleness },
                    provider.GetRequiredService<TimeProvider>(),
                    provider.GetRequiredService<ILoggerFactory>()
                )
            );

    /// <summary>
    /// Registers a connector that reaches members through the API server when the pod network is not directly accessible.
    /// </summary>
    public static IServiceCollection AddPodConnections(
        this IServiceCollection services,
        OperatorConfiguration configuration,
        bool goesOn = false
    ) =>
        services.AddSingleton<PodConnections>(provider =>
            KubernetesAccess.PodsOf(
                provider.GetRequiredService<ApiConnection>().Client,
                configuration.Kubeconfig,
                configuration.Context,
                provider.GetRequiredService<TimeProvider>(),
                goesOn
            )
        );

    /// <summary>
    /// Lets a process outside Kubernetes reach members through the API server. Examples are an operator on a developer's machine and
    /// <c>sync</c> in CI. Inside a pod, this method has no effect. An operator in a pod connects to members directly and treats an
    /// unreachable member as unresponsive.
    /// </summary>
    public static IServiceCollection AddPodConnectionsFromOutside(this IServiceCollection services, OperatorConfiguration configuration) =>
        LeaderElectionConfiguration.IsInPod(configuration.Kubeconfig) ? services : services.AddPodConnections(configuration, goesOn: true);

    public static IServiceCollection AddElection(this IServiceCollection services, OperatorConfiguration configuration)
    {
        services.AddSingleton(provider => new LeaseElections([
            .. new[] { provider.GetKeyedService<LeaseElection>(Shards), provider.GetService<LeaseElection>() }.OfType<LeaseElection>(),
        ]));
        if (
            configuration.LeaderElection.Terms(configuration.OperatorId, configuration.Kubeconfig, configuration.Shard.Shard)
            is not { } terms
        )
        {
            return services;
        }

        return services
            .AddSingleton(terms)
            .AddShards(configuration, terms)
            .AddSingleton<LeaseElection>(provider =>
                new(
                    provider.GetRequiredService<ApiConnection>().Client,
                    terms,
                    provider.GetRequiredService<LeadershipState>(),
                    provider.GetRequiredService<TimeProvider>(),
                    provider.GetRequiredService<ILogger<LeaseElection>>()
                )
            );
    }

    /// <summary>
    /// Registers the leader election for the Lease that all shards share. The holder identity contains the shard count. After the count
    /// changes, the new shards therefore remain inactive until the old shards have stopped.
    /// </summary>
    private static IServiceCollection AddShards(this IServiceCollection services, OperatorConfiguration configuration, LeaseOptions own)
    {
        if (configuration.Shard.Shard.IsWhole)
        {
            return services;
        }

        var terms = own with
        {
            Name = configuration.LeaderElection.SharedObject(configuration.OperatorId, configuration.Kubeconfig).Name,
            Identity = configuration.Shard.Shard.CommonHolder,
            IsShared = true,
        };
        return services
            .AddKeyedSingleton<LeadershipState>(
                Shards,
                (provider, _) => new(terms.Identity, terms.RenewDeadline, provider.GetRequiredService<TimeProvider>())
            )
            .AddKeyedSingleton<LeaseElection>(
                Shards,
                (provider, _) =>
                    new(
                        provider.GetRequiredService<ApiConnection>().Client,
                        terms,
                        provider.GetRequiredKeyedService<LeadershipState>(Shards),
                        provider.GetRequiredService<TimeProvider>(),
                        provider.GetRequiredService<ILogger<LeaseElection>>()
                    )
            );
    }
}
