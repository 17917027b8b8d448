using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Manages the users and roles of a simulated cluster through one member.</summary>
/// <param name="ask">A function that sends a change to the member. The call fails if the member is unresponsive.</param>
internal sealed class SimulatedUsers(SimulatedEtcd etcd, Func<Func<AuthLive, AuthLive>, Task> ask) : IEtcdUsers
{
    public async Task<AuthLive> ReadAsync(AuthLive? known, CancellationToken cancellationToken)
    {
        await ask(auth => auth);
        return etcd.Auth;
    }

    public Task ApplyAsync(EtcdRole role, CancellationToken cancellationToken) =>
        GrantAsync(auth => EtcdAuth.Create(auth.Users, [.. auth.Roles.Where(one => one.Name != role.Name), role]));

    public Task ApplyAsync(EtcdUser user, CancellationToken cancellationToken) =>
        GrantAsync(auth => EtcdAuth.Create([.. auth.Users.Where(one => one.Name != user.Name), user], auth.Roles));

    public Task RemoveUserAsync(string name, CancellationToken cancellationToken) =>
        GrantAsync(auth => EtcdAuth.Create(auth.Users.Where(one => one.Name != name), auth.Roles));

    public Task RemoveRoleAsync(string name, CancellationToken cancellationToken) =>
        GrantAsync(auth => EtcdAuth.Create(auth.Users, auth.Roles.Where(one => one.Name != name)));

    public Task EnableAsync(CancellationToken cancellationToken) => ask(auth => auth with { IsOn = true, Revision = auth.Revision + 1 });

    public Task DisableAsync(CancellationToken cancellationToken) => ask(auth => auth with { IsOn = false, Revision = auth.Revision + 1 });

    private Task GrantAsync(Func<EtcdAuth, EtcdAuth> change) =>
        ask(auth => auth with { Granted = change(auth.Granted), Revision = auth.Revision + 1 });
}
