using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Adds a learner with the member's peer URL by calling MemberAdd. The step rereads the etcd member list first, because the operator
    /// may already have sent the request before a restart. If two operators race, etcd rejects the duplicate peer URL.
    /// </summary>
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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            if (execution.FindVoter() is not { } voter)
            {
                return NoVoter;
            }

            var peerUrl = execution.Names.GetPeerUrl(Index, execution.Accepted.Transport.IsEncrypted(Index));
            var membership = await voter.GetMembershipAsync(cancellationToken);
            if (membership.Entries.Any(memberEntry => execution.Names.ParsePeerIndex(memberEntry.PeerUrl) == Index))
            {
                return Done;
            }

            // Each voter checks cluster health using its own peer connections. After a peer's address changes, one voter may consider that
            // peer unhealthy long after the other voters have reconnected. Any voter can accept the request, so try them all.
            EtcdCallException? refusal = null;
            foreach (var endpoint in execution.ListVoters())
            {
                execution.EnsureFresh();
                try
                {
                    await endpoint.AddLearnerAsync(peerUrl, cancellationToken);
                    return Done;
                }
                catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.UnhealthyCluster)
                {
                    refusal = exception;
                }
            }

            return new StepOutcome.NotYet($"etcd rejected the new member because a peer is unreachable: {refusal?.Detail}");
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.WithMemberEntry(
                live,
                new MemberEntry(EtcdModel.CreateMemberId(Index), "", model.GetPeerUrl(live, Index), IsLearner: true)
            );
    }
}
