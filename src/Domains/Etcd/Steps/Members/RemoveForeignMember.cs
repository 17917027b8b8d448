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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            // Prefer a voter that remains in the cluster.
            if (execution.FindVoter() is not { } voter)
            {
                return NoVoter;
            }

            var membership = await voter.GetMembershipAsync(cancellationToken);
            var isStillListed = membership.Entries.Any(memberEntry => memberEntry.Id == Member.Id);
            if (isStillListed)
            {
                await execution.RemoveMemberAsync(voter, Member.Id, cancellationToken);
            }

            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            live with
            {
                Import = live.Import is { } import ? WithoutRemovedMember(import) : null,
                Membership = live.Membership?.WithoutMember(Member.Id),
                IsSettled = false,
            };

        private ImportLive WithoutRemovedMember(ImportLive import) =>
            import with
            {
                Members = import.Members.RemoveAll(member => member.Id == Member.Id),
            };
    }
}
