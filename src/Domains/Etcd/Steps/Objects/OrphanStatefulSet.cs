using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Deletes a member's StatefulSet but leaves its pod running. This is necessary because volume claim templates are immutable. The
    /// recreated StatefulSet adopts the same pod and PVC.
    /// </summary>
    public sealed record OrphanStatefulSet(int Index, string Uid) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            CommonSteps.DescribeOrphaning(GetNames(liveBefore).GetMemberName(Index)) with
            {
                IsMinor = true,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            try
            {
                var replacement = RenderReplacement(execution, isSetRefused: false);
                await execution.Objects.OrphanStatefulSetAsync(replacement, Uid, execution.Owner, cancellationToken);
            }
            catch (KubernetesCallException error) when (RefusedWrite.FindBlocker(error, execution.Live.Cluster.Namespace) is not null)
            {
                // If Kubernetes rejects the member's previous settings, RestoreMember falls back to the accepted settings. Without this
                // second attempt, no commit could fix the rejection.
                var fallback = RenderReplacement(execution, isSetRefused: true);
                await execution.Objects.OrphanStatefulSetAsync(fallback, Uid, execution.Owner, cancellationToken);
            }

            return Done;
        }

        /// <summary>Renders the StatefulSet that <see cref="RestoreMember"/> will create after this step.</summary>
        private V1StatefulSet RenderReplacement(EtcdExecution execution, bool isSetRefused)
        {
            var orphanedState = EtcdModel.ChangeMember(
                execution.Live,
                Index,
                member => member with { StatefulSet = null, IsSetRefused = isSetRefused }
            );
            var target = new MemberTarget(execution.Accepted, orphanedState, Index, EtcdHashes.Rendered);
            var isVoter = execution.FindMember(Index)?.Entry is not { IsLearner: true };
            return EtcdRendering.RenderStatefulSet(target.OnCreation, Index, isVoter);
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.ChangeMember(live, Index, member => member with { StatefulSet = null });
    }
}
