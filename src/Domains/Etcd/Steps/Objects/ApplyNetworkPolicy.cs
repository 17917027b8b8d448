namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record ApplyNetworkPolicy : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = $"apply NetworkPolicy {GetNames(liveBefore).NetworkPolicy}",
                ClientImpact = "only clients that the NetworkPolicy allows can open connections",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes object",
                IsMinor = liveBefore.NetworkPolicy?.Hash is null,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var policy = EtcdRendering.RenderNetworkPolicy(execution.Accepted);
            await objects.ApplyAsync(objects.Kinds.NetworkPolicies, policy, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var accepted = model.GetAccepted(live);
            return live with { NetworkPolicy = new(model.Hashes.NetworkPolicy(accepted), accepted.OperatorNamespace) };
        }
    }
}
