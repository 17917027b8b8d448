using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// Who may read and write what, by etcd's own authentication (https://etcd.io/docs/latest/op-guide/authentication/rbac/). Users are known
/// by the names in their certificates.
/// </summary>
/// <param name="Users">By name.</param>
/// <param name="Roles">By name.</param>
public sealed record EtcdAuth(ImmutableArray<EtcdUser> Users, ImmutableArray<EtcdRole> Roles)
{
    /// <summary>The user, and the role, that may do everything. This operator connects as that user.</summary>
    public const string Root = "root";

    /// <summary>Whoever connects with the certificate that every cluster with TLS has for its applications.</summary>
    public const string Client = "client";

    /// <summary>Sorts users and roles, so that two values with the same meaning are equal.</summary>
    public static EtcdAuth Create(IEnumerable<EtcdUser> users, IEnumerable<EtcdRole> roles) =>
        new([.. users.OrderBy(user => user.Name, StringComparer.Ordinal)], [.. roles.OrderBy(role => role.Name, StringComparer.Ordinal)]);

    // Immutable arrays compare by reference; a spec that says the same must be equal.
    public bool Equals(EtcdAuth? other) => other is not null && Users.SequenceEqual(other.Users) && Roles.SequenceEqual(other.Roles);

    public override int GetHashCode() => HashCode.Combine(Users.Length, Roles.Length);
}

/// <param name="Roles">In order.</param>
public sealed record EtcdUser(string Name, ImmutableArray<string> Roles)
{
    public bool Equals(EtcdUser? other) => other is not null && Name == other.Name && Roles.SequenceEqual(other.Roles);

    public override int GetHashCode() => HashCode.Combine(Name, Roles.Length);
}

/// <param name="Permissions">In the order of their keys; none has the same keys as another.</param>
public sealed record EtcdRole(string Name, ImmutableArray<EtcdPermission> Permissions)
{
    /// <inheritdoc cref="EtcdAuth.Create"/>
    public static EtcdRole Create(string name, IEnumerable<EtcdPermission> permissions) =>
        new(
            name,
            [.. permissions.OrderBy(one => one.Keys.Key, StringComparer.Ordinal).ThenBy(one => one.Keys.End, StringComparer.Ordinal)]
        );

    public bool Equals(EtcdRole? other) => other is not null && Name == other.Name && Permissions.SequenceEqual(other.Permissions);

    public override int GetHashCode() => HashCode.Combine(Name, Permissions.Length);
}

public sealed record EtcdPermission(PermissionType Type, KeyRange Keys);

/// <summary>As etcd has them.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<PermissionType>))]
public enum PermissionType
{
    Read,
    Write,
    ReadWrite,
}
