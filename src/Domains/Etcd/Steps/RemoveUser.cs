using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Deletes an etcd user that the manifest does not declare.</summary>
    public sealed record RemoveUser(string User) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = before.Cluster.Name,
                Sentence = $"delete user {User} of etcd",
                ClientImpact = $"whoever connects as {User} is turned away",
                Risk = RiskClass.None,
                Undo = "the user is created again where git names it, without the password that it may have had",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken) =>
            AskVoterAsync(execution, voter => voter.Users.RemoveUserAsync(User, cancellationToken));

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.Grant(live, granted => granted with { Users = granted.Users.RemoveAll(user => user.Name == User) });
    }
}
