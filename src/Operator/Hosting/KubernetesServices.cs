using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Outputs.Metrics;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;

namespace GitOpsOperator.Operator.Hosting;

internal static class KubernetesServices
{
    public static IServiceCollection AddKubernetes(this IServiceCollection services, OperatorConfiguration configuration) =>
        services
            .AddSingleton(provider =>
                ApiConnection.Open(
                    KubernetesAccess.LoadConfiguration(configuration.Kubeconfig, configuration.Context),
                    configuration.Timing.Staleness,
                    provider.GetRequiredService<TimeProvider>(),
                    new KubernetesCallMetrics(provider.GetRequiredService<TimeProvider>()),
                    new Impersonation()
                )
            )
            .AddSingleton<IKubernetes>(provider => provider.GetRequiredService<ApiConnection>().Client)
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
        bool isLongRunning = false
    ) =>
        services.AddSingleton<PodConnections>(provider =>
            KubernetesAccess.CreatePodConnections(
                provider.GetRequiredService<ApiConnection>().Client,
                configuration.Kubeconfig,
                configuration.Context,
                provider.GetRequiredService<TimeProvider>(),
                isLongRunning
            )
        );

    /// <summary>
    /// Lets a process outside Kubernetes reach members through the API server. Examples are an operator on a developer's machine and
    /// <c>sync</c> in CI. Inside a pod, this method has no effect. An operator in a pod connects to members directly and treats an
    /// unreachable member as unresponsive.
    /// </summary>
    public static IServiceCollection AddPodConnectionsFromOutside(this IServiceCollection services, OperatorConfiguration configuration) =>
        LeaderElectionConfiguration.IsInPod(configuration.Kubeconfig)
            ? services
            : services.AddPodConnections(configuration, isLongRunning: true);

    public static IServiceCollection AddElection(this IServiceCollection services, OperatorConfiguration configuration)
    {
        services.AddSingleton<ILeadership>(provider => provider.GetRequiredService<LeadershipState>());
        var election = configuration.LeaderElection;
        var shard = configuration.Shard.Shard;
        if (election.CreateLeaseOptions(configuration.OperatorId, configuration.Kubeconfig, shard) is not { } ownLease)
        {
            return services
                .AddSingleton(provider => LeadershipState.CreateAlwaysActive(provider.GetRequiredService<TimeProvider>()))
                .AddSingleton(new LeaseElections(SharedElection: null, OwnElection: null));
        }

        // All shards also hold one shared Lease, whose holder identity contains the shard count. After the count changes, the new shards
        // therefore remain inactive until the old shards have stopped.
        var sharedLeaseName = election.GetLeaseKey(configuration.OperatorId, configuration.Kubeconfig).Name;
        var sharedLease = shard.IsUnsharded
            ? null
            : ownLease with
            {
                Name = sharedLeaseName,
                Identity = shard.CommonHolder,
                IsShared = true,
            };
        return services
            .AddSingleton(provider => CreateLeadershipState(ownLease, sharedLease, provider.GetRequiredService<TimeProvider>()))
            .AddSingleton(provider => CreateElections(provider, ownLease, sharedLease));
    }

    private static LeadershipState CreateLeadershipState(LeaseOptions ownLease, LeaseOptions? sharedLease, TimeProvider time) =>
        new(ownLease.Identity, ownLease.RenewDeadline, time)
        {
            SharedLeaseState = sharedLease is null ? null : new(sharedLease.Identity, sharedLease.RenewDeadline, time),
        };

    private static LeaseElections CreateElections(IServiceProvider provider, LeaseOptions ownLease, LeaseOptions? sharedLease)
    {
        var sharedElection = sharedLease is null
            ? null
            : provider.Create<LeaseElection>(sharedLease, provider.GetRequiredService<LeadershipState>().SharedLeaseState!);
        var ownElection = provider.Create<LeaseElection>(ownLease);
        return new(sharedElection, ownElection);
    }
}
