namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record RemoveUser(string User) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = liveBefore.Cluster.Name,
                Sentence = $"delete etcd user {User}",
                ClientImpact = $"clients that connect as {User} are rejected",
                Risk = RiskClass.None,
                Undo = "add the user to the manifest. A password that was set with etcdctl is not restored",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.RemoveUser(User)];
    }
}
