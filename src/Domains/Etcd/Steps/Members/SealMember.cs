namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Seals a member's boot ConfigMap, so that the member can start only from its existing data. A sealed ConfigMap sets the initial
    /// cluster state to <c>existing</c> and lists only this member.
    /// </summary>
    public sealed record SealMember(int Index) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"seal {GetNames(liveBefore).GetMemberName(Index)} so that it can start only from its existing data",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            await execution.SealBootAsync(Index, execution.Incarnation, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.ChangeMember(live, Index, member => member with { Boot = model.CreateSealedBoot(live, Index) });
    }
}
