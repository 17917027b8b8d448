namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Manages the users and roles of a simulated cluster through one member.</summary>
/// <param name="request">A function that sends a change to the member. The call fails if the member is unresponsive.</param>
internal sealed class SimulatedUsers(SimulatedEtcd etcd, Func<Func<AuthLive, AuthLive>, Task> request) : IEtcdUsers
{
    public async Task<AuthLive> ReadAsync(AuthLive? previous, CancellationToken cancellationToken)
    {
        await request(auth => auth);
        etcd.AuthStatusCalls++;
        return previous is not null && previous.Revision == etcd.Auth.Revision ? previous : WithoutPasswords();
    }

    public async Task<AuthLive> ReadWithoutStatusAsync(CancellationToken cancellationToken)
    {
        await request(auth => auth);
        return WithoutPasswords() with { Revision = 0 };
    }

    public async Task<bool> AcceptsPasswordAsync(string name, string password, CancellationToken cancellationToken)
    {
        await request(auth => auth);
        etcd.Logins++;
        return etcd.FindPassword(name) == password;
    }

    public Task ApplyAsync(EtcdRole role, CancellationToken cancellationToken) =>
        GrantAsync(auth => EtcdAuth.Create(auth.Users, [.. auth.Roles.Where(existing => existing.Name != role.Name), role]));

    public Task ApplyAsync(EtcdUser user, CancellationToken cancellationToken) => PutAsync(user, etcd.FindPassword(user.Name));

    public Task SetPasswordAsync(string name, string? password, CancellationToken cancellationToken) =>
        PutAsync(password is not null && etcd.Auth.FindUser(name) is { Password: not null } rotated ? rotated : new(name, []), password);

    public Task RemoveUserAsync(string name, CancellationToken cancellationToken) =>
        GrantAsync(auth => EtcdAuth.Create(auth.Users.Where(existing => existing.Name != name), auth.Roles));

    public Task RemoveRoleAsync(string name, CancellationToken cancellationToken) =>
        GrantAsync(auth => EtcdAuth.Create(auth.Users, auth.Roles.Where(existing => existing.Name != name)));

    public Task EnableAsync(CancellationToken cancellationToken) =>
        request(auth => auth with { IsEnabled = true, Revision = auth.Revision + 1 });

    public Task DisableAsync(CancellationToken cancellationToken) =>
        request(auth => auth with { IsEnabled = false, Revision = auth.Revision + 1 });

    private AuthLive WithoutPasswords()
    {
        var users = etcd.Auth.UsersAndRoles.Users.Select(user =>
            user.Password is null ? user : user with { Password = EtcdPassword.Unverified }
        );
        return etcd.Auth with { UsersAndRoles = EtcdAuth.Create(users, etcd.Auth.UsersAndRoles.Roles) };
    }

    private Task PutAsync(EtcdUser user, string? password)
    {
        var stored = user with { Password = password is null ? null : new(password) };
        return GrantAsync(auth => EtcdAuth.Create([.. auth.Users.Where(existing => existing.Name != user.Name), stored], auth.Roles));
    }

    private Task GrantAsync(Func<EtcdAuth, EtcdAuth> change) =>
        request(auth => auth with { UsersAndRoles = change(auth.UsersAndRoles), Revision = auth.Revision + 1 });
}

/// <summary><content>Exposes the passwords and authentication requests that tests check.</content></summary>
internal sealed partial class SimulatedEtcd
{
    /// <summary>The number of AuthStatus entries in the Raft log. A real member before 3.4.31 panics when it applies one.</summary>
    public int AuthStatusCalls { get; set; }

    public int Logins { get; set; }

    /// <summary>Returns a user's password. The simulation stores it in place of the Secret's name, so that snapshots include it.</summary>
    public string? FindPassword(string user) => Auth.FindUser(user)?.Password?.Secret;
}
