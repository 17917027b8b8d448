namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Transfers leadership from an original member of the imported cluster to one of the operator's members. The step calls MoveLeader on
    /// the current leader.
    /// </summary>
    /// <param name="Url">The client URL of the current leader.</param>
    public sealed record TakeLeadership(ForeignMember From, string Url, int ToIndex, ulong ToId) : EtcdStep, IGatedStep
    {
        int? IGatedStep.Subject => ToIndex;

        GatedEffect IGatedStep.Effect => GatedEffect.MovesLeader;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            DescribeLeadershipMove(
                GetNames(liveBefore).GetMemberName(ToIndex),
                $"from {From.Name} to {GetNames(liveBefore).GetMemberName(ToIndex)}"
            );

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.MoveLeader(Url, ToId)];
    }
}
