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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            // Send the request to another voter, because a member stops responding as soon as it is removed.
            if (execution.FindVoter(excludedIndex: Index) is not { } voter)
            {
                return NoVoter;
            }

            var membership = await voter.GetMembershipAsync(cancellationToken);
            if (membership.Entries.FirstOrDefault(memberEntry => memberEntry.Id == MemberId) is not { } memberEntry)
            {
                return Done;
            }

            if (execution.Names.ParsePeerIndex(memberEntry.PeerUrl) != Index)
            {
                return new StepOutcome.NotYet(
                    $"cannot remove member {MemberId:x} because its peer URL {memberEntry.PeerUrl} does not belong to "
                        + execution.Names.GetMemberName(Index)
                );
            }

            // The member was declared lost in an observation that may be several seconds old. If the voter is alive again, it still has its
            // data and must be kept.
            var isPresumedLost = execution.Live.Record?.Intent is EtcdIntent.Remove { Reason: RemovalReason.Lost or RemovalReason.Wiped };
            if (!memberEntry.IsLearner && isPresumedLost && await execution.IsAliveAsync(Index, cancellationToken))
            {
                return new StepOutcome.NotYet($"{execution.Names.GetMemberName(Index)} is responding again");
            }

            await execution.RemoveMemberAsync(voter, MemberId, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            if (live.Members.FirstOrDefault(member => member.Entry?.Id == MemberId) is not { } removedMember)
            {
                return live;
            }

            var unreachable = new EndpointLive.Unreachable(IsBeyondGrace: false);
            var afterRemoval = EtcdModel.ChangeMember(live, removedMember.Index, member =>
                member with
                {
                    Entry = null,
                    Endpoint = unreachable,
                }
            );
            return afterRemoval with { Membership = live.Membership?.WithoutMember(MemberId), IsSettled = false };
        }
    }
}
