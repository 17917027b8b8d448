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

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new Write.Apply(new EtcdObject.NetworkPolicy())];
    }
}
