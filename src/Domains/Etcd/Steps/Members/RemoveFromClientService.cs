namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Removes the voter label from the pod and its template, so that the member receives no new client connections.</summary>
    public sealed record RemoveFromClientService(int Index) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"stop routing new client connections to {GetNames(liveBefore).GetMemberName(Index)}",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            await execution.SetVoterRoleAsync(Index, role: null, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => EtcdModel.WithVoterLabel(live, Index, isVoter: false);
    }
}
