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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            if (execution.FindVoter() is not { } voter)
            {
                return NoVoter;
            }

            // etcd also promotes a learner that has died since it caught up. A cluster with one voter would then lose quorum.
            if (await execution.QueryStatusAsync(Index, cancellationToken) is null)
            {
                return new StepOutcome.NotYet($"{execution.Names.GetMemberName(Index)} is not responding");
            }

            execution.EnsureFresh();
            await voter.PromoteAsync(MemberId, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var learner = live.Members.FirstOrDefault(member => member.Entry?.Id == MemberId);
            if (learner?.Entry is null)
            {
                return live;
            }

            var afterPromotion = EtcdModel.WithMemberEntry(live, learner.Entry with { IsLearner = false });
            return EtcdModel.ChangeMember(afterPromotion, learner.Index, MarkServing);
        }

        private static MemberLive MarkServing(MemberLive member)
        {
            if (member.Endpoint is not EndpointLive.Reachable { Status: var status })
            {
                return member;
            }

            return member with
            {
                Endpoint = new EndpointLive.Reachable(status with { IsLearner = false, ServesLinearizableReads = true }),
                Pod = member.Pod is { Terminating: false } pod ? pod with { Ready = true } : member.Pod,
            };
        }
    }
}
