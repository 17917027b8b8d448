namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Removes an original member of the imported cluster by calling MemberRemove. The operator does not manage that member's process. The
    /// process exits on its own after the removal.
    /// </summary>
    public sealed record RemoveForeignMember(ForeignMember Member) : EtcdStep, IGatedStep
    {
        int? IGatedStep.Subject => null;

        GatedEffect IGatedStep.Effect => GatedEffect.RemovesForeign;

        ulong? IGatedStep.ForeignSubject => Member.Id;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = Member.Name,
                Sentence = $"remove {Member.Name}, one of the imported cluster's original members (its etcd process then exits)",
                ClientImpact = $"clients connected to {Member.ClientUrls} must reconnect to another member",
                Risk = RiskClass.Availability,
                Undo = "not needed, because the remaining members have all the data. The removed member cannot rejoin with its old data",
                IsMinor = false,
                IsDisruptive = true,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.RemoveForeignMember(Member.Id)];
    }
}
