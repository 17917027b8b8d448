using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Rendering;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Steps;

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

    /// <summary>Renders the desired version of a drifted object. Returns null if the object no longer exists.</summary>
    /// <param name="target">The object's kind and name, as they appear in the drift report.</param>
    /// <param name="generation">The new generation for rewritten files, or null if the files were not edited.</param>
    public IKubernetesObject<V1ObjectMeta>? RenderRevertTarget(ServerComparison context, string target, string? generation)
    {
        var live = context.Live;
        return target.Split('/') switch
        {
            ["Service", var name] when name == live.Names.GoverningService => GoverningService,
            ["PodDisruptionBudget", var name] when FindShard(shard => live.Names.GetBudgetName(shard.Index) == name) is { } match =>
                RenderBudget(match.Index),
            ["StatefulSet", var name] when FindShard(shard => live.Names.GetShardName(shard.Index) == name) is { } match => RenderSet(
                match
            ),
            [NodeSet.Kind, _] when FindShard(shard => shard.Set is not null) is { } match => NodeSet.ToDaemonSet(RenderSet(match)),
            ["Pod", var name] when FindShard(shard => HasPod(shard, name)) is { } match => ObjectDrift.CreateExpectedPod(
                RenderSet(match),
                name
            ),
            _ => RenderOriginalFiles(target, generation),
        };

        ShardLive? FindShard(Func<ShardLive, bool> matches) => live.Shards.FirstOrDefault(matches);
        bool HasPod(ShardLive shard, string name) => shard.Replicas.Any(replica => live.GetPodName(shard.Index, replica.Ordinal) == name);
        V1StatefulSet RenderSet(ShardLive shard) => RenderStatefulSet(shard.Index, context.Pods.GetReplicaCount(shard));
    }

    public abstract Task PublishAsync(ServerExecution execution, ServerStep.Publish step, CancellationToken cancellationToken);

    /// <summary>Returns the commands that validate the published files inside the server's container.</summary>
    public abstract IEnumerable<string[]> ListCheckCommands(ServerFiles files, int shard);

    public abstract string MaskSecrets(string message, int shard);

    /// <summary>Renders a drifted Secret or ConfigMap as the operator wrote it. Returns null if the original content is unknown.</summary>
    protected abstract IKubernetesObject<V1ObjectMeta>? RenderOriginalFiles(string target, string? generation);
}
