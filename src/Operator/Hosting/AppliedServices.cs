using GitOpsOperator.Operator.Applied;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Events;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Status.History;
using k8s;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>Registers the services that follow applied objects. Only the running operator needs them.</summary>
internal static class AppliedServices
{
    public static IServiceCollection AddAppliedObjects(this IServiceCollection services, OperatorConfiguration configuration) =>
        services.AddSingleton(provider => CreateFollower(provider, configuration));

    private static AppliedObjectFollower CreateFollower(IServiceProvider provider, OperatorConfiguration configuration)
    {
        var settings = configuration.AppliedObjects;
        var client = provider.GetRequiredService<IKubernetes>();
        var cache = provider.GetRequiredService<KubernetesCache>();
        var state = provider.GetRequiredService<OperatorState>();
        var changes = new ChangeSignal();
        ImmutableArray<AppliedKind> kinds =
        [
            .. from kind in configuration.AppliedKinds
            select new AppliedKind(kind, state.Applied.FindResource(kind.Name)!, settings.ControllerId, client, cache, changes.Notify),
        ];
        var context = provider.Create<AppliedContext>(
            new ManifestRevision(AppliedSource.Url, Commit: "", settings.Mode) { Policy = configuration.AppliedPolicy },
            configuration.Repositories.Select(repository => repository.Scope).ToImmutableArray(),
            provider.Create<MaintenanceWindows>(settings.Windows),
            new AppliedRecords(provider.Create<OwnedObjects>(new KubernetesView(cache)), cache.Owner, settings.Scope.ServiceAccount),
            new Action<ClusterEvent>(provider.GetRequiredService<EventWriter>().Write)
        );
        return provider.Create<AppliedObjectFollower>(kinds, changes, context);
    }
}
