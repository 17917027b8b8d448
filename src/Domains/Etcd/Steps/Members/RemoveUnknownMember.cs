namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Removes a member that the operator did not add and that has never started. If the member's peer URL matches the cluster's naming
    /// scheme, another operator instance may have just added the member. In that case, the step first verifies that the cluster record has
    /// not changed after the operator last read it.
    /// </summary>
    public sealed record RemoveUnknownMember(ulong MemberId, string PeerUrl) : EtcdStep, IGatedStep
    {
        int? IGatedStep.Subject => null;

        GatedEffect IGatedStep.Effect => GatedEffect.RemovesUnknown;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = PeerUrl,
                Sentence = $"remove the unknown member at {PeerUrl}, which was not added by the operator and has never started",
                ClientImpact = "",
                Risk = RiskClass.Availability,
                Undo = "add the member again with etcdctl. The member had no data",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.RemoveUnknownMember(MemberId, PeerUrl)];
    }
}
