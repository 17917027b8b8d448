using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Creates or updates an etcd user so that it has exactly the desired roles and password. The step reads the password when it runs, so
    /// plans and recordings contain only the name of the Secret.
    /// </summary>
    public sealed record ApplyUser(EtcdUser User) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive before)
        {
            var has = before.Auth?.FindUser(User.Name);
            return new()
            {
                Symbol = has is null ? StepSymbol.Add : StepSymbol.Change,
                Subject = before.Cluster.Name,
                Sentence = DescribeChange(has, Names(before).UserCertificate(User.Name)),
                ClientImpact = has is null ? "" : string.Join("; ", ListLosses(has)),
                Risk = RiskClass.None,
                Undo = has?.Password == User.Password ? "restore the previous roles" : "restore the previous roles and password",
                IsMinor = false,
                IsDisruptive = false,
            };
        }

        private string DescribeChange(EtcdUser? has, string certificate)
        {
            if (has is not null && has.Password != User.Password && has.Roles.SequenceEqual(User.Roles))
            {
                return User.Password is { } changed
                    ? $"set the password of user {User.Name} from Secret {changed.Secret}"
                    : $"remove the password of user {User.Name}";
            }

            var password = User.Password is { } source ? $"password from Secret {source.Secret}, " : "";
            return $"grant {(User.Roles is [] ? "no roles" : DescribeRoles([.. User.Roles]))} to user {User.Name} "
                + $"({password}client certificate in Secret {certificate})";
        }

        private IEnumerable<string> ListLosses(EtcdUser has)
        {
            if (has.Roles.Except(User.Roles).ToArray() is { Length: > 0 } lost)
            {
                yield return $"user {User.Name} loses {DescribeRoles(lost)}";
            }

            if (has.Password == User.Password)
            {
                yield break;
            }

            // A plan does not read a new Secret, which may contain the current password.
            var condition = User.Password is not null && has.Password != EtcdPassword.Other ? "if the password changes, " : "";
            yield return has.Password is null
                ? $"clients of user {User.Name} must send the password, because the user's next certificate contains no user name"
                : $"{condition}clients that use the previous password of user {User.Name} are rejected";
        }

        private static string DescribeRoles(string[] roles) => $"{(roles.Length == 1 ? "role" : "roles")} {string.Join(", ", roles)}";

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var changesPassword = execution.Live.Auth?.FindUser(User.Name)?.Password != User.Password;
            string? password = null;
            if (changesPassword && User.Password is { } source)
            {
                var secret = await OwnedObjects.FindAsync(execution.Objects.Kinds.Secrets, execution.Key(source.Secret), cancellationToken);
                (password, var fault) = PasswordSecret.Read(secret, source);
                if (fault is not null)
                {
                    return new StepOutcome.NotYet(fault);
                }
            }

            return await CallVoterAsync(
                execution,
                async voter =>
                {
                    if (changesPassword)
                    {
                        await voter.Users.SetPasswordAsync(User.Name, password, cancellationToken);
                    }

                    await voter.Users.ApplyAsync(User, cancellationToken);
                }
            );
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.Grant(
                live,
                granted => EtcdAuth.Create(granted.Users.Where(user => user.Name != User.Name).Append(User), granted.Roles)
            );
    }
}
