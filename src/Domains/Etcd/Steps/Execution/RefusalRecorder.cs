using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Records that Kubernetes or etcd rejected a step, so that the planner sees the rejection in the next observation.</summary>
/// <param name="refusals">The cluster's recorded rejections. Null if the cluster is no longer observed.</param>
internal sealed class RefusalRecorder(EtcdDesired desired, EtcdLive live, RefusalCache? refusals)
{
    public async Task<StepOutcome> ExecuteAndRecordRefusalsAsync(EtcdStep step, Func<Task<StepOutcome>> execute)
    {
        try
        {
            var outcome = await execute();
            RecordOutcome(step, outcome);
            return outcome;
        }
        catch (KubernetesCallException exception) when (RefusedWrite.FindBlocker(exception, desired.Cluster.Namespace) is { } blocker)
        {
            if (TryRecordNonBlockingRefusal(step, exception.Message, blocker))
            {
                return new StepOutcome.NotYet(exception.Message);
            }

            RecordBlockingRefusal(step, blocker);

            throw;
        }
        catch (EtcdCallException exception) when (step is EtcdStep.Defragment { Index: var index })
        {
            var claim = live.Members.FirstOrDefault(member => member.Index == index)?.Claim;
            refusals?.RecordDefragmentationError(index, claim, exception.Detail);
            return new StepOutcome.NotYet(exception.Message);
        }
    }

    private void RecordOutcome(EtcdStep step, StepOutcome outcome)
    {
        if (step is EtcdStep.TakeSnapshot snapshot && outcome == MissingOperatorImage.Outcome)
        {
            refusals?.RecordSnapshotError(snapshot.File, MissingOperatorImage.Reason);
        }

        if (step is EtcdStep.ApplyShared && outcome is StepOutcome.Done)
        {
            refusals?.ClearServiceRefusal();
        }
    }

    /// <summary>Records a rejection after which other steps can proceed. Returns false if the rejection blocks further changes.</summary>
    private bool TryRecordNonBlockingRefusal(EtcdStep step, string message, Blocker blocker)
    {
        switch (step)
        {
            case EtcdStep.GrowClaim grow:
                // The planner proceeds with other steps until the expansion is retried.
                refusals?.RecordExpansionError(grow.ClaimUid, new(message, grow.To));
                return true;
            case EtcdStep.TakeSnapshot snapshot
                when snapshot.File == live.RequestedSnapshot || snapshot.File == live.Record?.Rescue?.Snapshot:
                // The snapshot counts as failed. The operator tries again when the next snapshot is due.
                refusals?.RecordSnapshotError(snapshot.File, message);
                return true;
            default:
                return false;
        }
    }

    private void RecordBlockingRefusal(EtcdStep step, Blocker blocker)
    {
        switch (step)
        {
            case EtcdStep.ApplyShared shared:
                var hashes = EtcdRendering.HashSharedObjects(desired.GetEffectiveTarget(live), shared.MinAvailable);
                refusals?.ReplaceServiceRefusal(hashes.ClientServiceHash!, blocker);
                break;
            case EtcdStep.RestoreMember restore:
                // The operator's next attempt to recreate the StatefulSet uses the latest manifest in Git.
                refusals?.RecordStatefulSetRefusal(restore.Index);
                break;
        }
    }
}
