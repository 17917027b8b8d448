namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>The authentication state that etcd reports. This type never contains a password or a hash of a password.</summary>
/// <param name="Revision">The authentication revision, which changes whenever a user or role changes. 0 if it is unknown.</param>
/// <param name="UsersAndRoles">
/// The users and roles, excluding root. A user's <see cref="EtcdUser.Password"/> is null unless the operator has set a password. It is
/// <see cref="EtcdPassword.Unverified"/> if that password differs from the accepted manifest.
/// </param>
public sealed record AuthLive(ulong Revision, bool IsEnabled, EtcdAuth UsersAndRoles)
{
    /// <summary>The state of a cluster that has never had any users.</summary>
    public static readonly AuthLive Untouched = new(1, IsEnabled: false, new([], []));

    /// <summary>The passwords in the accepted manifest that cannot be read from their Secrets or compared with etcd.</summary>
    public ImmutableArray<PasswordError> PasswordErrors { get; init; } = [];

    public EtcdUser? FindUser(string name) => UsersAndRoles.Users.FirstOrDefault(user => user.Name == name);

    /// <summary>
    /// Omits the users and roles that no manifest has declared, unless the manifest prunes them. A certificate or password from the
    /// operator identifies a declared user even after the record was lost.
    /// </summary>
    public EtcdAuth SelectManaged(EtcdAuth desired, EtcdRecord? record, CertificatesLive? certificates)
    {
        HashSet<string> names = [.. desired.ListNames(), .. record?.RemovedAuthNames ?? [], $"role {EtcdAuth.PasswordMarkerRole}"];
        bool HasCredentials(EtcdUser user) => user.Password is not null || certificates?.Users.ContainsKey(user.Name) == true;
        return EtcdAuth.Create(
            UsersAndRoles.Users.Where(user => desired.Prune || names.Contains($"user {user.Name}") || HasCredentials(user)),
            UsersAndRoles.Roles.Where(role => desired.Prune || names.Contains($"role {role.Name}"))
        );
    }

    public PasswordError? FindPasswordError(EtcdUser user) => PasswordErrors.FirstOrDefault(error => error.Source == user.Password);

    /// <summary>
    /// Returns the manifest's users as far as they can be applied now. If a user's Secret is unusable, the user's roles are still updated,
    /// but a new user is not created.
    /// </summary>
    public IEnumerable<EtcdUser> ListApplicableUsers(EtcdAuth desired)
    {
        foreach (var user in desired.Users)
        {
            var isPasswordUsable = FindPasswordError(user) is null;
            if (isPasswordUsable)
            {
                yield return user;
            }
            else if (FindUser(user.Name) is { } liveUser)
            {
                yield return user with
                {
                    Password = liveUser.Password,
                };
            }
        }
    }
}

/// <param name="Reason">The cause of the error, as a sentence without a period.</param>
/// <param name="IsLoginError">True if the Secret is valid, but etcd neither accepted nor rejected a login with the password.</param>
public sealed record PasswordError(EtcdPassword Source, string Reason, bool IsLoginError = false);
