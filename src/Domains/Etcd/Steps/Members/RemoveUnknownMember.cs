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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            if (execution.FindVoter() is not { } voter)
            {
                return NoVoter;
            }

            var membership = await voter.GetMembershipAsync(cancellationToken);
            var unknownMember = membership.Entries.FirstOrDefault(memberEntry => memberEntry.Id == MemberId);
            if (unknownMember is null)
            {
                return Done;
            }

            if (unknownMember.Started)
            {
                return new StepOutcome.NotYet($"the member at {PeerUrl} has now started");
            }

            var mayBeFromOtherOperator = execution.Names.ParsePeerIndex(PeerUrl) is not null;
            if (mayBeFromOtherOperator && !await execution.TryConfirmRecordIsUnchangedAsync(cancellationToken))
            {
                return new StepOutcome.NotYet("the operator's record (ConfigMap) was modified concurrently");
            }

            await execution.RemoveMemberAsync(voter, MemberId, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            live with
            {
                UnknownEntries = live.UnknownEntries.RemoveAll(memberEntry => memberEntry.Id == MemberId),
                Membership = live.Membership?.WithoutMember(MemberId),
                IsSettled = false,
            };
    }
}
