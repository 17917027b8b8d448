namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Removes a member by calling MemberRemove. A later step stops the member's pod.</summary>
    public sealed record RemoveMember(int Index, ulong MemberId) : EtcdStep, IGatedStep
    {
        int? IGatedStep.Subject => Index;

        GatedEffect IGatedStep.Effect => GatedEffect.Removes;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"remove member {GetNames(liveBefore).GetMemberName(Index)}",
                ClientImpact = ClientImpact.NoneBecause(
                    "the member no longer receives new connections, and open connections move to other members"
                ),
                Risk = RiskClass.Availability,
                Undo = "add a new member. The removed member's data is not reused",
                IsMinor = false,
                // A learner serves no clients, so its removal is not disruptive.
                IsDisruptive = !RemovesLearner(liveBefore),
            };

        private bool RemovesLearner(EtcdLive liveBefore) =>
            liveBefore.Members.Any(member => member.Entry is { IsLearner: true } learner && learner.Id == MemberId);

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.RemoveMember(Index, MemberId)];
    }
}
