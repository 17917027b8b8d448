using System.Collections.Immutable;
using Authpb;
using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Spec;
using Google.Protobuf;
using Grpc.Core;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <inheritdoc cref="IEtcdUsers"/>
internal sealed class EtcdUsers(EtcdEndpoint member, Auth.AuthClient client) : IEtcdUsers
{
    public async Task<AuthLive> ReadAsync(AuthLive? known, CancellationToken cancellationToken)
    {
        var status = await SendAsync("AuthStatus", options => client.AuthStatusAsync(new(), options), cancellationToken);
        if (known is not null && known.Revision == status.AuthRevision && known.IsOn == status.Enabled)
        {
            return known;
        }

        var roles = new List<EtcdRole>();
        foreach (var role in (await RolesAsync(cancellationToken)).Where(role => role != EtcdAuth.Root))
        {
            roles.Add(await RoleAsync(role, cancellationToken));
        }

        var users = new List<EtcdUser>();
        foreach (var user in (await UsersAsync(cancellationToken)).Where(user => user != EtcdAuth.Root))
        {
            users.Add(new(user, await RolesOfAsync(user, cancellationToken)));
        }

        return new(status.AuthRevision, status.Enabled, EtcdAuth.Create(users, roles));
    }

    public async Task ApplyAsync(EtcdRole role, CancellationToken cancellationToken)
    {
        await AddRoleAsync(role.Name, cancellationToken);
        var has = (await RoleAsync(role.Name, cancellationToken)).Permissions;
        foreach (var permission in role.Permissions.Except(has))
        {
            var granted = new Permission
            {
                PermType = Enum.Parse<Permission.Types.Type>(permission.Type.ToString(), ignoreCase: true),
                Key = ByteString.CopyFrom(KeyRange.Bytes(permission.Keys.Key)),
                RangeEnd = ByteString.CopyFrom(KeyRange.Bytes(permission.Keys.End)),
            };
            await SendAsync(
                "RoleGrantPermission",
                options => client.RoleGrantPermissionAsync(new() { Name = role.Name, Perm = granted }, options),
                cancellationToken
            );
        }

        // Compare only the key ranges. If the permission type for a key range has changed, the grant call above has already replaced the
        // old permission.
        foreach (var keys in has.Select(permission => permission.Keys).Except(role.Permissions.Select(permission => permission.Keys)))
        {
            var revoked = new AuthRoleRevokePermissionRequest
            {
                Role = role.Name,
                Key = ByteString.CopyFrom(KeyRange.Bytes(keys.Key)),
                RangeEnd = ByteString.CopyFrom(KeyRange.Bytes(keys.End)),
            };
            await SendAsync("RoleRevokePermission", options => client.RoleRevokePermissionAsync(revoked, options), cancellationToken);
        }
    }

    public async Task ApplyAsync(EtcdUser user, CancellationToken cancellationToken)
    {
        if (!(await UsersAsync(cancellationToken)).Contains(user.Name))
        {
            var added = new AuthUserAddRequest
            {
                Name = user.Name,
                Options = new() { NoPassword = true },
            };
            await SendAsync("UserAdd", options => client.UserAddAsync(added, options), cancellationToken);
        }

        var has = await RolesOfAsync(user.Name, cancellationToken);
        foreach (var role in user.Roles.Except(has))
        {
            await SendAsync(
                "UserGrantRole",
                options => client.UserGrantRoleAsync(new() { User = user.Name, Role = role }, options),
                cancellationToken
            );
        }

        foreach (var role in has.Except(user.Roles))
        {
            await SendAsync(
                "UserRevokeRole",
                options => client.UserRevokeRoleAsync(new() { Name = user.Name, Role = role }, options),
                cancellationToken
            );
        }
    }

    public async Task RemoveUserAsync(string name, CancellationToken cancellationToken)
    {
        if ((await UsersAsync(cancellationToken)).Contains(name))
        {
            await SendAsync("UserDelete", options => client.UserDeleteAsync(new() { Name = name }, options), cancellationToken);
        }
    }

    public async Task RemoveRoleAsync(string name, CancellationToken cancellationToken)
    {
        if ((await RolesAsync(cancellationToken)).Contains(name))
        {
            await SendAsync("RoleDelete", options => client.RoleDeleteAsync(new() { Role = name }, options), cancellationToken);
        }
    }

    public async Task EnableAsync(CancellationToken cancellationToken)
    {
        await AddRoleAsync(EtcdAuth.Root, cancellationToken);
        await ApplyAsync(new EtcdUser(EtcdAuth.Root, [EtcdAuth.Root]), cancellationToken);
        await SendAsync("AuthEnable", options => client.AuthEnableAsync(new(), options), cancellationToken);
    }

    public Task DisableAsync(CancellationToken cancellationToken) =>
        SendAsync("AuthDisable", options => client.AuthDisableAsync(new(), options), cancellationToken);

    private async Task<IEnumerable<string>> RolesAsync(CancellationToken cancellationToken) =>
        (await SendAsync("RoleList", options => client.RoleListAsync(new(), options), cancellationToken)).Roles;

    private async Task<IEnumerable<string>> UsersAsync(CancellationToken cancellationToken) =>
        (await SendAsync("UserList", options => client.UserListAsync(new(), options), cancellationToken)).Users;

    private async Task<ImmutableArray<string>> RolesOfAsync(string user, CancellationToken cancellationToken) =>
        [
            .. (await SendAsync("UserGet", options => client.UserGetAsync(new() { Name = user }, options), cancellationToken)).Roles.Order(
                StringComparer.Ordinal
            ),
        ];

    private async Task<EtcdRole> RoleAsync(string name, CancellationToken cancellationToken) =>
        EtcdRole.Create(
            name,
            (await SendAsync("RoleGet", options => client.RoleGetAsync(new() { Role = name }, options), cancellationToken)).Perm.Select(
                permission => new EtcdPermission(
                    Enum.Parse<PermissionType>(permission.PermType.ToString(), ignoreCase: true),
                    KeyRange.FromBytes(permission.Key.Span, permission.RangeEnd.Span)
                )
            )
        );

    private async Task AddRoleAsync(string name, CancellationToken cancellationToken)
    {
        if (!(await RolesAsync(cancellationToken)).Contains(name))
        {
            await SendAsync("RoleAdd", options => client.RoleAddAsync(new() { Name = name }, options), cancellationToken);
        }
    }

    private Task<T> SendAsync<T>(string call, Func<CallOptions, AsyncUnaryCall<T>> send, CancellationToken cancellationToken) =>
        member.CallAsync(call, token => send(new CallOptions(cancellationToken: token)), cancellationToken);
}
