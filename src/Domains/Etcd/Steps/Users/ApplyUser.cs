using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Creates or updates an etcd user so that it has exactly the desired roles.</summary>
    public sealed record ApplyUser(EtcdUser User) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive before)
        {
            var has = before.Auth?.Granted.Users.FirstOrDefault(user => user.Name == User.Name);
            var lost = has is null ? [] : has.Roles.Except(User.Roles).ToArray();
            return new()
            {
                Symbol = has is null ? StepSymbol.Add : StepSymbol.Change,
                Subject = before.Cluster.Name,
                Sentence =
                    $"grant {(User.Roles.IsEmpty ? "no roles" : DescribeRoles([.. User.Roles]))} to user {User.Name} "
                    + $"(client certificate in Secret {Names(before).UserCertificate(User.Name)})",
                ClientImpact = lost.Length == 0 ? "" : $"user {User.Name} loses {DescribeRoles(lost)}",
                Risk = RiskClass.None,
                Undo = "restore the previous roles",
                IsMinor = false,
                IsDisruptive = false,
            };
        }

        private static string DescribeRoles(string[] roles) => $"{(roles.Length == 1 ? "role" : "roles")} {string.Join(", ", roles)}";

        internal override Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken) =>
            CallVoterAsync(execution, voter => voter.Users.ApplyAsync(User, cancellationToken));

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.Grant(
                live,
                granted => EtcdAuth.Create(granted.Users.Where(user => user.Name != User.Name).Append(User), granted.Roles)
            );
    }
}
