using GitOpsOperator.Servers.Live;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Servers.Steps;

/// <summary>Renders the Kubernetes objects of one cluster. Prometheus and Alertmanager each define a subclass.</summary>
public abstract class ServerRendering
{
    public abstract V1Service GoverningService { get; }

    /// <summary>Renders the StatefulSet of a shard. For per-node agents, the caller converts the result to a DaemonSet.</summary>
    public abstract V1StatefulSet StatefulSet(int shard, int replicas);

    public abstract V1PodDisruptionBudget DisruptionBudget(int shard);

    /// <summary>
    /// Returns the Secrets in which the operator persists its state across restarts. The Secrets must be written in the returned order.
    /// </summary>
    /// <param name="find">A function that returns the current Secret with a given name, or null if it does not exist.</param>
    public abstract IEnumerable<V1Secret> Remembered(ServersLive live, Func<string, V1Secret?> find);

    /// <summary>Renders the desired version of a drifted object. Returns null if the object no longer exists.</summary>
    /// <param name="target">The object's kind and name, as they appear in the drift report.</param>
    /// <param name="generation">The new generation for rewritten files, or null if the files were not edited.</param>
    public abstract IKubernetesObject<V1ObjectMeta>? Reverted(string target, string? generation);

    /// <summary>Writes the configuration files to the objects that the pods mount.</summary>
    public abstract Task PublishAsync(ServerExecution execution, ServerStep.Publish step, CancellationToken cancellationToken);

    /// <summary>Masks any secrets that a server's error message quotes from the configuration.</summary>
    public abstract string Mask(string words, int shard);
}
