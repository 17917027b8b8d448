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
            var replacement = RenderReplacement(execution.Accepted, execution.Live, EtcdHashes.Rendered);
            await execution.Objects.OrphanStatefulSetAsync(replacement, Uid, execution.Owner, cancellationToken);

            return Done;
        }

        /// <summary>Renders the StatefulSet that <see cref="RestoreMember"/> will create after this step.</summary>
        internal V1StatefulSet RenderReplacement(EtcdTarget accepted, EtcdLive live, EtcdHashes hashes)
        {
            var orphanedState = EtcdModel.ChangeMember(live, Index, member => member with { StatefulSet = null });
            var target = new MemberTarget(accepted, orphanedState, Index, hashes);
            var isVoter = live.Members.FirstOrDefault(member => member.Index == Index)?.Entry is not { IsLearner: true };
            return EtcdRendering.RenderStatefulSet(target.OnCreation, Index, isVoter);
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.ChangeMember(live, Index, member => member with { StatefulSet = null });
    }
}
