namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Adds a learner with the member's peer URL by calling MemberAdd.</summary>
    public sealed record AddLearner(int Index) : EtcdStep, IGatedStep
    {
        int? IGatedStep.Subject => Index;

        GatedEffect IGatedStep.Effect => GatedEffect.AddsLearner;

        public override StepDescription Describe(EtcdLive liveBefore)
        {
            var memberName = GetNames(liveBefore).GetMemberName(Index);
            var purpose = IsReplacement(liveBefore) ? " to replace a lost member" : "";
            return new()
            {
                Symbol = StepSymbol.Add,
                Subject = memberName,
                Sentence = $"add member {memberName} as a learner{purpose}",
                ClientImpact = ClientImpact.None,
                Risk = RiskClass.None,
                Undo = "remove the learner",
                IsMinor = false,
                IsDisruptive = false,
            };
        }

        private static bool IsReplacement(EtcdLive liveBefore) =>
            liveBefore is { Record.Voters: var voterCount, Membership: { } members }
            && members.Entries.Count(memberEntry => !memberEntry.IsLearner) < voterCount;

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.AddLearner(Index)];
    }
}
