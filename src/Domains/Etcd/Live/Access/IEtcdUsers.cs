namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// Manages etcd authentication. All methods are idempotent. Every request, including a read, adds an entry to etcd's Raft log. A failed
/// call throws an <see cref="EtcdCallException"/>.
/// </summary>
public interface IEtcdUsers
{
    /// <summary>Reads the users and roles. Call this method only if <see cref="AuthStatusSupport.IsSafe"/> returns true.</summary>
    /// <param name="previous">The result of the previous call. This result is reused if the authentication state has not changed.</param>
    Task<AuthLive> ReadAsync(AuthLive? previous, CancellationToken cancellationToken);

    /// <summary>Reads the users and roles with requests that etcd 3.4 also knows. The result has no revision.</summary>
    Task<AuthLive> ReadWithoutStatusAsync(CancellationToken cancellationToken);

    /// <summary>Returns whether the user can log in with the password. The call fails if authentication is disabled.</summary>
    Task<bool> AcceptsPasswordAsync(string name, string password, CancellationToken cancellationToken);

    /// <summary>Sets a role's permissions to exactly the specified list. Creates the role if it does not exist.</summary>
    Task ApplyAsync(EtcdRole role, CancellationToken cancellationToken);

    /// <summary>
    /// Sets a user's roles to exactly the specified list. A new user has no password and must authenticate with a certificate.
    /// </summary>
    Task ApplyAsync(EtcdUser user, CancellationToken cancellationToken);

    /// <summary>
    /// Sets or removes a user's password. A rotation keeps the user's roles. Any other change may recreate the user without roles, because
    /// etcd can neither add a password to a user that has none nor remove a password.
    /// </summary>
    /// <param name="password">The password, or null if the user must authenticate with a certificate.</param>
    Task SetPasswordAsync(string name, string? password, CancellationToken cancellationToken);

    Task RemoveUserAsync(string name, CancellationToken cancellationToken);

    Task RemoveRoleAsync(string name, CancellationToken cancellationToken);

    /// <summary>Creates the root user if necessary and enables authentication.</summary>
    Task EnableAsync(CancellationToken cancellationToken);

    /// <summary>Disables authentication. Existing users and roles are kept.</summary>
    Task DisableAsync(CancellationToken cancellationToken);
}
