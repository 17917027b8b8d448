using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Outputs.Metrics;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>The way to Kubernetes, and whether this process is the one that may change anything there.</summary>
internal static class KubernetesServices
{
    /// <summary>Key of what all shards hold together.</summary>
    public const string Shards = "shards";

    /// <summary>One connection, and one cache of what is there.</summary>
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

    /// <summary>Has members reached through the API server where their network is another one.</summary>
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
    /// For what changes clusters: a pod of the operator has their network, and a member that it cannot reach is one that does not answer.
    /// Whoever tries the operator on a machine of their own, or runs <c>sync</c> in CI, has another one.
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
    /// What all shards hold together, by how many they are: while any of another number runs, none of these does anything.
    /// </summary>
    private static IServiceCollection AddShards(this IServiceCollection services, OperatorConfiguration configuration, LeaseTerms own)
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
