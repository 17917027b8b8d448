using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Reconcile.Preflight.Admission;

namespace GitOpsOperator.Monitoring.Steps.Execution;

/// <summary>Renders the Kubernetes objects of one cluster. Prometheus and Alertmanager each define a subclass.</summary>
public abstract class ServerRendering
{
    public abstract V1Service GoverningService { get; }

    public abstract Workload CreateWorkload(int shard);

    /// <summary>Renders the StatefulSet of a shard. For per-node agents, the caller converts the result to a DaemonSet.</summary>
    public V1StatefulSet RenderStatefulSet(int shard, int replicas) => CreateWorkload(shard).RenderStatefulSet(replicas);

    public V1PodDisruptionBudget RenderBudget(int shard) => CreateWorkload(shard).RenderBudget();

    /// <summary>
    /// Returns the Secrets in which the operator persists its state across restarts. The Secrets must be written in the returned order.
    /// </summary>
    /// <param name="findSecret">A function that returns the current Secret with a given name, or null if it does not exist.</param>
    public abstract IEnumerable<V1Secret> RenderStateSecrets(ServersLive live, Func<string, V1Secret?> findSecret);

    /// <summary>Renders a shard's configuration Secret as the operator wrote it. Returns null if that content is unknown.</summary>
    /// <param name="generation">The new generation for rewritten files, or null to keep the current generation.</param>
    public abstract V1Secret? RenderPublishedSecret(ShardLive shard, string? generation);

    /// <summary>Returns the shards' configuration Secrets together with all other generated files that the pods mount.</summary>
    public virtual IEnumerable<MountedFiles> ListMountedFiles(IEnumerable<MountedFiles> configurations) => configurations;

    /// <summary>Lists the objects that a step publishes besides the shards' configuration Secrets.</summary>
    public virtual IEnumerable<ObjectWrite> ListAdditionalFiles(ServerStep.Publish step) => [];

    public abstract Task PublishAsync(ServerExecution execution, ServerStep.Publish step, CancellationToken cancellationToken);

    /// <summary>Returns the commands that validate the published files inside the server's container.</summary>
    public abstract IEnumerable<string[]> ListCheckCommands(ServerFiles files, int shard);

    /// <inheritdoc cref="Reconcile.Preflight.Restarts.PodReplacement.FirstFileFlag"/>
    public abstract string FirstFileFlag { get; }

    public abstract string MaskSecrets(string message, int shard);

    /// <inheritdoc cref="Reconcile.Objects.Drifts.WorkloadFields.ListFlagLines"/>
    public abstract IEnumerable<ManifestLine> ListFlagLines(string name, IReadOnlyDictionary<string, string> flags);
}
