using Authpb;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <inheritdoc cref="IEtcdUsers"/>
internal sealed class EtcdUsers(EtcdEndpoint member, Auth.AuthClient client) : IEtcdUsers
{
    /// <summary>The timeout for calls that hash a password. bcrypt is slow by design, especially on a member with a CPU limit.</summary>
    private static readonly TimeSpan HashDeadline = TimeSpan.FromSeconds(15);

    public async Task<AuthLive> ReadAsync(AuthLive? previous, CancellationToken cancellationToken)
    {
        var status = await SendAsync("AuthStatus", options => client.AuthStatusAsync(new(), options), cancellationToken);
        if (previous is not null && previous.Revision == status.AuthRevision && previous.IsEnabled == status.Enabled)
        {
            return previous;
        }

        var usersAndRoles = await ReadUsersAndRolesAsync(cancellationToken);
        return new(status.AuthRevision, status.Enabled, usersAndRoles);
    }

    public async Task<AuthLive> ReadWithoutStatusAsync(CancellationToken cancellationToken) =>
        new(Revision: 0, await IsEnabledAsync(cancellationToken), await ReadUsersAndRolesAsync(cancellationToken));

    public async Task<bool> AcceptsPasswordAsync(string name, string password, CancellationToken cancellationToken)
    {
        var login = new AuthenticateRequest { Name = name, Password = password };
        try
        {
            await SendAsync("Authenticate", options => client.AuthenticateAsync(login, options), cancellationToken, HashDeadline);
            return true;
        }
        catch (EtcdCallException exception) when (exception.Detail.Contains("authentication failed", StringComparison.Ordinal))
        {
            return false;
        }
    }

    public async Task ApplyAsync(EtcdRole role, CancellationToken cancellationToken)
    {
        await EnsureRoleExistsAsync(role.Name, cancellationToken);
        var livePermissions = (await GetRoleAsync(role.Name, cancellationToken)).Permissions;
        foreach (var permission in role.Permissions.Except(livePermissions))
        {
            var grant = new Permission
            {
                PermType = Enum.Parse<Permission.Types.Type>(permission.Type.ToString(), ignoreCase: true),
                Key = ByteString.CopyFrom(KeyRange.ToBytes(permission.Keys.Key)),
                RangeEnd = ByteString.CopyFrom(KeyRange.ToBytes(permission.Keys.End)),
            };
            await SendAsync(
                "RoleGrantPermission",
                options => client.RoleGrantPermissionAsync(new() { Name = role.Name, Perm = grant }, options),
                cancellationToken
            );
        }

        // Compare only the key ranges. If the permission type for a key range has changed, the grant call above has already replaced the
        // old permission.
        var desiredKeys = role.Permissions.Select(permission => permission.Keys);
        foreach (var keys in livePermissions.Select(permission => permission.Keys).Except(desiredKeys))
        {
            var request = new AuthRoleRevokePermissionRequest
            {
                Role = role.Name,
                Key = ByteString.CopyFrom(KeyRange.ToBytes(keys.Key)),
                RangeEnd = ByteString.CopyFrom(KeyRange.ToBytes(keys.End)),
            };
            await SendAsync("RoleRevokePermission", options => client.RoleRevokePermissionAsync(request, options), cancellationToken);
        }
    }

    public async Task ApplyAsync(EtcdUser user, CancellationToken cancellationToken)
    {
        var userNames = await ListUserNamesAsync(cancellationToken);
        if (!userNames.Contains(user.Name))
        {
            await AddUserAsync(user.Name, password: null, cancellationToken);
        }

        var liveRoles = (await ListUserRolesAsync(user.Name, cancellationToken)).Remove(EtcdAuth.PasswordMarkerRole);
        foreach (var role in user.Roles.Except(liveRoles))
        {
            await GrantRoleAsync(user.Name, role, cancellationToken);
        }

        foreach (var role in liveRoles.Except(user.Roles))
        {
            await SendAsync(
                "UserRevokeRole",
                options => client.UserRevokeRoleAsync(new() { Name = user.Name, Role = role }, options),
                cancellationToken
            );
        }
    }

    public async Task SetPasswordAsync(string name, string? password, CancellationToken cancellationToken)
    {
        var isRotated = password is not null && await TryRotatePasswordAsync(name, password, cancellationToken);
        if (isRotated)
        {
            return;
        }

        await RemoveUserAsync(name, cancellationToken);
        await AddUserAsync(name, password, cancellationToken);
        if (password is not null)
        {
            await EnsureRoleExistsAsync(EtcdAuth.PasswordMarkerRole, cancellationToken);
            await GrantRoleAsync(name, EtcdAuth.PasswordMarkerRole, cancellationToken);
        }
    }

    public async Task RemoveUserAsync(string name, CancellationToken cancellationToken)
    {
        if ((await ListUserNamesAsync(cancellationToken)).Contains(name))
        {
            await SendAsync("UserDelete", options => client.UserDeleteAsync(new() { Name = name }, options), cancellationToken);
        }
    }

    public async Task RemoveRoleAsync(string name, CancellationToken cancellationToken)
    {
        if ((await ListRoleNamesAsync(cancellationToken)).Contains(name))
        {
            await SendAsync("RoleDelete", options => client.RoleDeleteAsync(new() { Role = name }, options), cancellationToken);
        }
    }

    public async Task EnableAsync(CancellationToken cancellationToken)
    {
        await EnsureRoleExistsAsync(EtcdAuth.Root, cancellationToken);
        await ApplyAsync(new EtcdUser(EtcdAuth.Root, [EtcdAuth.Root]), cancellationToken);
        await SendAsync("AuthEnable", options => client.AuthEnableAsync(new(), options), cancellationToken);
    }

    public Task DisableAsync(CancellationToken cancellationToken) =>
        SendAsync("AuthDisable", options => client.AuthDisableAsync(new(), options), cancellationToken);

    /// <summary>Changes a managed password atomically. Returns false if the user must be recreated instead.</summary>
    private async Task<bool> TryRotatePasswordAsync(string name, string password, CancellationToken cancellationToken)
    {
        var userExists = (await ListUserNamesAsync(cancellationToken)).Contains(name);
        var hasManagedPassword = userExists && (await ListUserRolesAsync(name, cancellationToken)).Contains(EtcdAuth.PasswordMarkerRole);

        // While authentication is disabled, no login can confirm the change, and recreating the user affects no client.
        if (!hasManagedPassword || !await IsEnabledAsync(cancellationToken))
        {
            return false;
        }

        var request = new AuthUserChangePasswordRequest { Name = name, Password = password };
        await SendAsync("UserChangePassword", options => client.UserChangePasswordAsync(request, options), cancellationToken, HashDeadline);

        // etcd ignores the change for a user without a password. Such a user has the marker role only after a manual grant.
        return await AcceptsPasswordAsync(name, password, cancellationToken);
    }

    /// <summary>Attempts a login without a user name. The login never reaches the Raft log, and its error reveals the state.</summary>
    private async Task<bool> IsEnabledAsync(CancellationToken cancellationToken)
    {
        try
        {
            await AcceptsPasswordAsync(name: "", password: "", cancellationToken);
            return true;
        }
        catch (EtcdCallException exception) when (exception.Detail.EndsWith("authentication is not enabled", StringComparison.Ordinal))
        {
            return false;
        }
    }

    private async Task<EtcdAuth> ReadUsersAndRolesAsync(CancellationToken cancellationToken)
    {
        var roles = new List<EtcdRole>();
        var roleNames = await ListRoleNamesAsync(cancellationToken);
        foreach (var roleName in roleNames.Where(name => name != EtcdAuth.Root))
        {
            roles.Add(await GetRoleAsync(roleName, cancellationToken));
        }

        var users = new List<EtcdUser>();
        var userNames = await ListUserNamesAsync(cancellationToken);
        foreach (var userName in userNames.Where(name => name != EtcdAuth.Root))
        {
            var liveRoles = await ListUserRolesAsync(userName, cancellationToken);
            var password = liveRoles.Contains(EtcdAuth.PasswordMarkerRole) ? EtcdPassword.Unverified : null;
            users.Add(new(userName, [.. liveRoles.Remove(EtcdAuth.PasswordMarkerRole)]) { Password = password });
        }

        // If the marker role was granted a permission manually, report the role, so that the operator deletes and recreates it.
        return EtcdAuth.Create(users, roles.Where(role => role is not { Name: EtcdAuth.PasswordMarkerRole, Permissions: [] }));
    }

    private async Task<IEnumerable<string>> ListRoleNamesAsync(CancellationToken cancellationToken) =>
        (await SendAsync("RoleList", options => client.RoleListAsync(new(), options), cancellationToken)).Roles;

    private async Task<IEnumerable<string>> ListUserNamesAsync(CancellationToken cancellationToken) =>
        (await SendAsync("UserList", options => client.UserListAsync(new(), options), cancellationToken)).Users;

    private async Task<ImmutableArray<string>> ListUserRolesAsync(string user, CancellationToken cancellationToken)
    {
        var response = await SendAsync("UserGet", options => client.UserGetAsync(new() { Name = user }, options), cancellationToken);
        return [.. response.Roles.Order(StringComparer.Ordinal)];
    }

    private async Task<EtcdRole> GetRoleAsync(string name, CancellationToken cancellationToken)
    {
        var response = await SendAsync("RoleGet", options => client.RoleGetAsync(new() { Role = name }, options), cancellationToken);
        var permissions = response.Perm.Select(permission => new EtcdPermission(
            Enum.Parse<PermissionType>(permission.PermType.ToString(), ignoreCase: true),
            KeyRange.FromBytes(permission.Key.Span, permission.RangeEnd.Span)
        ));
        return EtcdRole.Create(name, permissions);
    }

    private async Task EnsureRoleExistsAsync(string name, CancellationToken cancellationToken)
    {
        if (!(await ListRoleNamesAsync(cancellationToken)).Contains(name))
        {
            await SendAsync("RoleAdd", options => client.RoleAddAsync(new() { Name = name }, options), cancellationToken);
        }
    }

    private async Task AddUserAsync(string name, string? password, CancellationToken cancellationToken)
    {
        var request = new AuthUserAddRequest
        {
            Name = name,
            Password = password ?? "",
            Options = new() { NoPassword = password is null },
        };
        TimeSpan? timeout = password is null ? null : HashDeadline;
        await SendAsync("UserAdd", options => client.UserAddAsync(request, options), cancellationToken, timeout);
    }

    private async Task GrantRoleAsync(string user, string role, CancellationToken cancellationToken) =>
        await SendAsync(
            "UserGrantRole",
            options => client.UserGrantRoleAsync(new() { User = user, Role = role }, options),
            cancellationToken
        );

    private Task<T> SendAsync<T>(
        string methodName,
        Func<CallOptions, AsyncUnaryCall<T>> send,
        CancellationToken cancellationToken,
        TimeSpan? timeout = null
    ) => member.CallAsync(methodName, token => send(new CallOptions(cancellationToken: token)), cancellationToken, timeout);
}
