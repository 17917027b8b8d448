using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Steps.Members;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;

namespace GitOpsOperator.Domains.Etcd.Steps.Execution;

/// <summary>Executes a single step and distinguishes transient rejections from real failures.</summary>
public sealed class EtcdExecutor(
    IKubernetes client,
    KubernetesView view,
    EtcdEndpoints endpoints,
    EtcdExecutorOptions options,
    TimeProvider time
)
{
    private readonly OwnedObjects _objects = new(client, view, options.Leadership, time);
    private readonly EtcdRecordStore _records = new(client, options.Writer);
    private readonly OperatorImageResolver _imageResolver = new(client, options.Image);
    private readonly PodDnsDelay _dnsDelay = new(time);

    /// <param name="observedAt">
    /// Monotonic time (<see cref="TimeProvider.GetTimestamp"/>) just before <paramref name="live"/> was observed.
    /// </param>
    public async Task<StepOutcome> ExecuteAsync(
        EtcdDesired desired,
        EtcdLive live,
        long observedAt,
        EtcdStep step,
        CancellationToken cancellationToken
    )
    {
        var effectiveTarget = desired.GetEffectiveTarget(live);
        var clusterEndpoints = endpoints.ForCluster(live.Cluster);
        void EnsureFresh() => EnsureLeaderAndFreshObservation(live.Cluster, observedAt);

        var execution = new EtcdExecution(
            effectiveTarget,
            live,
            _objects,
            _records,
            clusterEndpoints,
            _imageResolver,
            _dnsDelay,
            EnsureFresh,
            time.GetUtcNow()
        );
        try
        {
            options.Leadership.EnsureLeader();
            return await step.ExecuteAsync(execution, cancellationToken);
        }
        catch (EtcdCallException) when (step is EtcdStep.Defragment)
        {
            // The planner must learn about a failed defragmentation, or it would retry the step indefinitely.
            throw;
        }
        catch (Exception exception) when (TransientWriteError.IsRetryable(exception) || IsTransientRejection(exception))
        {
            return new StepOutcome.NotYet(exception.Message);
        }
    }

    private static bool IsTransientRejection(Exception error) =>
        error is StaleObservationException or EtcdCallException { Failure: not EtcdFailure.Fault };

    private void EnsureLeaderAndFreshObservation(ClusterKey cluster, long observedAt)
    {
        options.Leadership.EnsureLeader();
        var age = time.GetElapsedTime(observedAt);
        if (age > options.Freshness)
        {
            throw new StaleObservationException(cluster, age, options.Freshness);
        }
    }
}
