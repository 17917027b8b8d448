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

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs)
        {
            // The replacement is the StatefulSet that RestoreMember will create after this step.
            var orphanedState = EtcdModel.ChangeMember(inputs.Live, Index, member => member with { StatefulSet = null });
            var target = new MemberTarget(inputs.Accepted, orphanedState, Index, inputs.Hashes).OnCreation;
            var isVoter = inputs.FindMember(Index)?.Entry is not { IsLearner: true };
            return [new Write.Orphan(Index, Uid, new EtcdObject.MemberSet(Index, target, isVoter))];
        }
    }
}
