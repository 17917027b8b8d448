namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Transfers leadership from one of the operator's members back to an original member of the imported cluster. This step runs when an
    /// import is reverted.
    /// </summary>
    public sealed record HandBackLeadership(int FromIndex, ulong FromId, ForeignMember To) : EtcdStep, IGatedStep
    {
        int? IGatedStep.Subject => FromIndex;

        GatedEffect IGatedStep.Effect => GatedEffect.MovesLeader;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            DescribeLeadershipMove(
                GetNames(liveBefore).GetMemberName(FromIndex),
                $"from {GetNames(liveBefore).GetMemberName(FromIndex)} back to {To.Name}"
            );

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            [new EtcdWrite.MoveLeader(inputs.Names.GetClientUrl(FromIndex), To.Id)];
    }
}
