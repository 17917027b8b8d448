namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Seals a member's boot ConfigMap, so that the member can start only from its existing data. A sealed ConfigMap sets the initial
    /// cluster state to <c>existing</c> and lists only this member.
    /// </summary>
    public sealed record SealMember(int Index) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            DescribeMinor(
                StepSymbol.Change,
                GetNames(liveBefore).GetMemberName(Index),
                $"seal {GetNames(liveBefore).GetMemberName(Index)} so that it can start only from its existing data"
            );

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            [new Write.Apply(new EtcdObject.Boot(Index, inputs.Accepted))];
    }
}
