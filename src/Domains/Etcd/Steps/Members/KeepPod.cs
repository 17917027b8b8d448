using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Updates a member without a restart, because its pod already runs the accepted manifest.</summary>
    public sealed record KeepPod(int Index, MatchingPod Pod) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) => CommonSteps.DescribeKeptPod(Pod.Name);

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            // The pod comes last, because its old hashes make the operator repeat an interrupted step.
            if (RenderStatefulSet(execution.Accepted, execution.Live) is { } statefulSet)
            {
                await execution.Objects.ApplyAsync(execution.Objects.Kinds.StatefulSets, statefulSet, cancellationToken);
            }

            await execution.Objects.KeepPodAsync(execution.Live.Cluster.Namespace, Pod, execution.Owner, cancellationToken);
            return Done;
        }

        /// <summary>Returns null if a later step must recreate the StatefulSet with another PVC template.</summary>
        internal V1StatefulSet? RenderStatefulSet(EtcdTarget accepted, EtcdLive live) =>
            FindUpdatableSet(accepted, live) is { } liveSet ? EtcdRendering.RenderStatefulSet(accepted, Index, liveSet.HasVoterRole) : null;

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var accepted = model.GetTarget(live, Index).Accepted;
            var updatedSet = FindUpdatableSet(accepted, live) is { } liveSet
                ? model.CreateStatefulSet(accepted, Index, liveSet.HasVoterRole)
                : null;
            var target = $"StatefulSet/{GetNames(live).GetMemberName(Index)}";
            return EtcdModel.ChangeMember(
                live with
                {
                    Drifts = live.Drifts.RemoveAll(drift => drift.MatchingPod == Pod || (drift.Target == target && drift.Reverts)),
                },
                Index,
                member =>
                    member with
                    {
                        StatefulSet = updatedSet ?? member.StatefulSet,
                        Pod = member.Pod! with { SpecHash = Pod.SpecHash, DesiredHash = Pod.DesiredHash },
                    }
            );
        }

        private StatefulSetLive? FindUpdatableSet(EtcdTarget accepted, EtcdLive live) =>
            live.Members.First(member => member.Index == Index).StatefulSet is { } liveSet && liveSet.Storage == accepted.Spec.Storage
                ? liveSet
                : null;
    }
}
