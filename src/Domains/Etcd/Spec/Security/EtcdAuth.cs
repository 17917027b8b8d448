using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Spec.Security;

/// <summary>
/// The users and roles for etcd's role-based access control (https://etcd.io/docs/latest/op-guide/authentication/rbac/). etcd identifies a
/// user by a password or by the common name in the client certificate.
/// </summary>
/// <param name="Users">The users, sorted by name.</param>
/// <param name="Roles">The roles, sorted by name.</param>
public sealed record EtcdAuth(
    [property: JsonPropertyName("Users")] ValueList<EtcdUser> Users,
    [property: JsonPropertyName("Roles")] ValueList<EtcdRole> Roles
)
{
    /// <summary>The name of the user and of the role that have full access. The operator connects as this user.</summary>
    public const string Root = "root";

    public IEnumerable<UserPassword> ListPasswords() =>
        from user in Users
        where user.Password is not null
        select new UserPassword(user.Name, user.Password!.Secret, user.Password.Key);

    /// <summary>
    /// The etcd user name in the default client certificate. Every cluster with TLS provides that certificate for applications.
    /// </summary>
    public const string Client = "client";

    /// <summary>
    /// A role without permissions that marks the users whose password the operator has set. etcd does not report whether a user has a
    /// password. Unlike an entry in the cluster record, the role is part of every snapshot. Manifests cannot use a name with a dot.
    /// </summary>
    internal const string PasswordMarkerRole = "gitops-operator.password";

    /// <summary>Whether the operator also deletes the users and roles that no manifest has declared.</summary>
    [JsonPropertyName("Prune")]
    public bool Prune { get; init; }

    /// <summary>Lists the users as <c>user NAME</c> and the roles as <c>role NAME</c>.</summary>
    internal IEnumerable<string> ListNames() => Users.Select(user => $"user {user.Name}").Concat(Roles.Select(role => $"role {role.Name}"));

    /// <summary>Sorts users and roles by name, so that their order in the manifest does not affect equality.</summary>
    public static EtcdAuth Create(IEnumerable<EtcdUser> users, IEnumerable<EtcdRole> roles) =>
        new([.. users.OrderBy(user => user.Name, StringComparer.Ordinal)], [.. roles.OrderBy(role => role.Name, StringComparer.Ordinal)]);
}

/// <param name="Roles">The names of the user's roles, sorted.</param>
public sealed record EtcdUser(
    [property: JsonPropertyName("Name")] string Name,
    [property: JsonPropertyName("Roles")] ValueList<string> Roles
)
{
    /// <summary>The location of the user's password, or null if the user authenticates with a client certificate.</summary>
    [JsonPropertyName("Password")]
    public EtcdPassword? Password { get; init; }
}

/// <param name="Permissions">The permissions, sorted by key range. Each key range occurs only once.</param>
public sealed record EtcdRole(
    [property: JsonPropertyName("Name")] string Name,
    [property: JsonPropertyName("Permissions")] ValueList<EtcdPermission> Permissions
)
{
    /// <inheritdoc cref="EtcdAuth.Create"/>
    public static EtcdRole Create(string name, IEnumerable<EtcdPermission> permissions) =>
        new(
            name,
            [
                .. permissions
                    .OrderBy(grant => grant.Keys.Key, StringComparer.Ordinal)
                    .ThenBy(grant => grant.Keys.End, StringComparer.Ordinal),
            ]
        );
}

public sealed record EtcdPermission(
    [property: JsonPropertyName("Type")] PermissionType Type,
    [property: JsonPropertyName("Keys")] KeyRange Keys
);

/// <summary>The permission types that etcd defines.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<PermissionType>))]
public enum PermissionType
{
    Read,
    Write,
    ReadWrite,
}
