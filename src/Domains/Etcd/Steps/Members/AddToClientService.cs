namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Adds the voter label to the pod and its template, so that the client Service and the PodDisruptionBudget select the pod.
    /// </summary>
    /// <remarks>A pod gets the label only after its member is promoted, so that clients never connect to a learner.</remarks>
    public sealed record AddToClientService(int Index) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"route client traffic to {GetNames(liveBefore).GetMemberName(Index)}",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            await execution.SetVoterRoleAsync(Index, EtcdNames.VoterRole, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => EtcdModel.WithVoterLabel(live, Index, isVoter: true);
    }
}
