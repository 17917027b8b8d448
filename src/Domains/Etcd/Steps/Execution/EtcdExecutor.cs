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
        var inputs = new StepInputs(desired, live, EtcdHashes.Rendered);
        var execution = new EtcdExecution(
            inputs,
            observedAt,
            _objects,
            endpoints.ForCluster(live.Cluster),
            _imageResolver,
            _dnsDelay,
            options,
            time
        );
        try
        {
            options.Leadership.EnsureLeader();
            await execution.SendAsync(step.ListWrites(inputs), cancellationToken);
        }
        catch (StepStoppedException stop)
        {
            return stop.Outcome;
        }
        catch (Exception exception) when (TransientWriteError.IsRetryable(exception) || IsTransientRejection(exception, step))
        {
            return new StepOutcome.NotYet(exception.Message);
        }

        if (step is EtcdStep.StartMember)
        {
            _dnsDelay.Forget(live.Cluster);
        }

        return new StepOutcome.Done();
    }

    /// <summary>The planner must learn about a failed defragmentation, or it would retry the step indefinitely.</summary>
    private static bool IsTransientRejection(Exception error, EtcdStep step) =>
        error is EtcdCallException { Failure: not EtcdFailure.Fault } && step is not EtcdStep.Defragment;
}
