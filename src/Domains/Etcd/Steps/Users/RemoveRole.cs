namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Deletes an etcd role that the manifest does not declare. No user in the manifest has this role.</summary>
    public sealed record RemoveRole(string Role) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = liveBefore.Cluster.Name,
                Sentence = $"delete etcd role {Role}",
                ClientImpact = string.Join("; ", ListHolders(liveBefore).Select(user => $"user {user.Name} loses role {Role}")),
                Risk = RiskClass.None,
                Undo = "add the role to the manifest",
                IsMinor = false,
                IsDisruptive = false,
            };

        private IEnumerable<EtcdUser> ListHolders(EtcdLive live) =>
            live.Auth?.UsersAndRoles.Users.Where(user => user.Roles.Contains(Role)) ?? [];

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.RemoveRole(Role)];
    }
}
