namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Creates or updates an etcd user so that it has exactly the desired roles and password. The step reads the password when it runs, so
    /// plans and recordings contain only the name of the Secret.
    /// </summary>
    public sealed record ApplyUser(EtcdUser User) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore)
        {
            var liveUser = liveBefore.Auth?.FindUser(User.Name);
            return new()
            {
                Symbol = liveUser is null ? StepSymbol.Add : StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = DescribeChange(liveUser, GetNames(liveBefore).GetUserSecretName(User.Name)),
                ClientImpact = liveUser is null ? "" : string.Join("; ", ListClientImpacts(liveUser)),
                Risk = RiskClass.None,
                Undo = liveUser?.Password == User.Password ? "restore the previous roles" : "restore the previous roles and password",
                IsMinor = false,
                IsDisruptive = false,
                Warning =
                    liveUser?.Password is not null && User.Password is { } password && liveUser.Password != password
                        ? new("PasswordReplaced", DescribeReplacedPassword(password))
                        : null,
            };
        }

        private string DescribeReplacedPassword(EtcdPassword password) =>
            $"the password of user {User.Name} changed to the one in Secret {password.Secret}, so etcd rejects clients with the previous "
            + "one. To rotate a password, move the clients to a second user (docs/etcd/http-gateway.md#rotate-a-password)";

        private string DescribeChange(EtcdUser? liveUser, string certificateSecretName)
        {
            var changesOnlyPassword =
                liveUser is not null && liveUser.Password != User.Password && liveUser.Roles.SequenceEqual(User.Roles);
            if (changesOnlyPassword)
            {
                return User.Password is { } newPassword
                    ? $"set the password of user {User.Name} from Secret {newPassword.Secret}"
                    : $"remove the password of user {User.Name}";
            }

            var passwordText = User.Password is { } source ? $"password from Secret {source.Secret}, " : "";
            var rolesText = User.Roles is [] ? "no roles" : DescribeRoles([.. User.Roles]);
            return $"grant {rolesText} to user {User.Name} ({passwordText}client certificate in Secret {certificateSecretName})";
        }

        private IEnumerable<string> ListClientImpacts(EtcdUser liveUser)
        {
            if (liveUser.Roles.Except(User.Roles).ToArray() is { Length: > 0 } lostRoles)
            {
                yield return $"user {User.Name} loses {DescribeRoles(lostRoles)}";
            }

            if (liveUser.Password == User.Password)
            {
                yield break;
            }

            // A plan does not read a new Secret, which may contain the current password.
            var mayKeepPassword = User.Password is not null && liveUser.Password != EtcdPassword.Unverified;
            var caveatText = mayKeepPassword ? "if the password changes, " : "";
            yield return liveUser.Password is null
                ? $"clients of user {User.Name} must send the password, because the user's next certificate contains no user name"
                : $"{caveatText}clients that use the previous password of user {User.Name} are rejected";
        }

        private static string DescribeRoles(string[] roles) => $"{(roles.Length == 1 ? "role" : "roles")} {string.Join(", ", roles)}";

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            User.Password is { } password
                ? [new Write.UseSecret(password.Secret, password.Key), new EtcdWrite.ApplyUser(User)]
                : [new EtcdWrite.ApplyUser(User)];
    }
}
