using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// Manages etcd authentication. All methods are idempotent. Every request, including a read, adds an entry to etcd's Raft log. A failed
/// call throws an <see cref="EtcdCallException"/>.
/// </summary>
public interface IEtcdUsers
{
    /// <param name="known">The result of the previous call. This result is reused if the authentication state has not changed.</param>
    Task<AuthLive> ReadAsync(AuthLive? known, CancellationToken cancellationToken);

    /// <summary>Sets a role's permissions to exactly the specified list. Creates the role if it does not exist.</summary>
    Task ApplyAsync(EtcdRole role, CancellationToken cancellationToken);

    /// <summary>
    /// Sets a user's roles to exactly the specified list. A new user has no password and must authenticate with a certificate.
    /// </summary>
    Task ApplyAsync(EtcdUser user, CancellationToken cancellationToken);

    Task RemoveUserAsync(string name, CancellationToken cancellationToken);

    Task RemoveRoleAsync(string name, CancellationToken cancellationToken);

    /// <summary>Creates the root user if necessary and enables authentication.</summary>
    Task EnableAsync(CancellationToken cancellationToken);

    /// <summary>Disables authentication. Existing users and roles are kept.</summary>
    Task DisableAsync(CancellationToken cancellationToken);
}
