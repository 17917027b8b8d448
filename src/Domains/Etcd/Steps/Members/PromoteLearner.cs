namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Promotes a learner by calling MemberPromote. etcd rejects the request if the learner has not caught up.</summary>
    public sealed record PromoteLearner(int Index, ulong MemberId) : EtcdStep, IGatedStep
    {
        int? IGatedStep.Subject => Index;

        GatedEffect IGatedStep.Effect => GatedEffect.Promotes;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"promote {GetNames(liveBefore).GetMemberName(Index)} to a voting member",
                ClientImpact = ClientImpact.None,
                Risk = RiskClass.Availability,
                Undo = "remove the member",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.Promote(Index, MemberId)];
    }
}
