using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Webhooks;
using GitOpsOperator.Reconcile.Status.History;

namespace GitOpsOperator.Operator.Applied;

/// <summary>The settings and services that all applied clusters share.</summary>
/// <param name="Source">The URL, drift mode and policy of the source. Its commit is empty.</param>
/// <param name="Repositories">The scopes of the Git repositories.</param>
internal sealed record AppliedContext(
    ManifestRevision Source,
    ImmutableArray<RepositoryScope> Repositories,
    RepositoryScopes Scopes,
    MaintenanceWindows Windows,
    AppliedRecords Records,
    BackedUpClusters BackedUp,
    ClusterSupervisor Supervisor,
    OperatorState State,
    PollHints Hints,
    Action<ClusterEvent> Notify,
    TimeProvider Time
);
