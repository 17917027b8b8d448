using System.Collections.Immutable;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.auth</c>.</summary>
internal static partial class EtcdAuthReader
{
    private const string Allowed = "give {users: […], roles: […]}, or {} where only this operator is to have access";
    private const string UsersAllowed = "give a list such as [{name: orders, roles: [orders]}]";
    private const string RolesAllowed = "give a list such as [{name: orders, permissions: [{prefix: /orders/}]}]";
    private const string NameAllowed = "give lower-case letters, digits and dashes, such as orders";
    private const string RolesOfUserAllowed = "give a list of names in spec.auth.roles, or [root] for a user who may do everything";
    private const string PermissionsAllowed = "give a list such as [{prefix: /orders/}, {key: /shared, type: Read}]";
    private const string KeysAllowed = "give prefix, key, or key and rangeEnd";
    private const string TypeAllowed = "give ReadWrite, Read or Write";

    private const int MostUsers = 256;
    private const int MostPermissions = 256;
    private const int LongestKey = 1024;

    public static EtcdAuth? Read(Fields spec, EtcdTls? tls, EtcdVersion? version)
    {
        if (spec.Nested("auth", Allowed) is not { } auth)
        {
            // Whoever writes "auth:" and nothing more does not mean that everybody may do everything.
            if (spec.Mapping["auth"] is YamlScalar { Type: ScalarType.Null })
            {
                spec.Error("auth", $"has no value; {Allowed}", EtcdRules.Auth);
            }

            return null;
        }

        if (tls is not { Clients: TlsMode.Required })
        {
            spec.Error(
                "auth",
                "needs encrypted connections, since users are known by their certificates; give tls: {}, and no client.mode in it",
                EtcdRules.Auth
            );
        }

        if (tls is { Certificates: not null })
        {
            spec.Error(
                "auth",
                "needs certificates that the operator makes, one for each user; remove tls.certificates, or give tls.issuer to have "
                    + "them signed by an authority of your own",
                EtcdRules.Auth
            );
        }

        if (version is { } release)
        {
            CheckRelease(spec, release);
        }

        var roles = Items(auth, "roles", RolesAllowed, MostUsers).Select(ReadRole).OfType<EtcdRole>().ToArray();
        var known = roles.Select(role => role.Name).Append(EtcdAuth.Root).ToHashSet(StringComparer.Ordinal);
        var users = Items(auth, "users", UsersAllowed, MostUsers).Select(user => ReadUser(user, known)).OfType<EtcdUser>().ToArray();
        Unique(auth, "roles", roles.Select(role => role.Name));
        Unique(auth, "users", users.Select(user => user.Name));
        auth.Close(EtcdWordsOfOthers.Here);
        return EtcdAuth.Create(users, roles);
    }

    private static void CheckRelease(Fields spec, EtcdVersion version)
    {
        if (EtcdReleases.Find(version) is not { } release)
        {
            // That is a finding of its own.
            return;
        }

        if (release.FirstWithAuth is not { } first)
        {
            spec.Error(
                "auth",
                $"is not supported with etcd {release.Major}.{release.Minor}, which cannot say whether its authentication is on; give a "
                    + $"version such as {EtcdReleases.Recommended}",
                EtcdRules.Auth
            );
        }
        else if (version < first)
        {
            spec.Error(
                "auth",
                $"is not safe with etcd {version}, whose users get past their permissions (CVE-2026-33413, CVE-2026-44283); give version "
                    + $"{first} or newer",
                EtcdRules.Auth
            );
        }
        else if (version < release.FirstWithAuthOfWatches)
        {
            spec.Warn(
                "auth",
                $"with etcd {version}, who may read one key can watch all that come after it (CVE-2026-73499); give version "
                    + $"{release.FirstWithAuthOfWatches} or newer",
                EtcdRules.Auth
            );
        }
    }

    private static EtcdUser? ReadUser(Fields user, HashSet<string> known)
    {
        var name = ReadName(user);
        var roles = new List<string>();
        if (!user.Has("roles"))
        {
            user.Ignore(["roles"]);
            user.Warn("roles", $"are missing, so the user may do nothing; {RolesOfUserAllowed}", EtcdRules.Auth);
        }
        else
        {
            user.Ignore(["roles"]);
            if (user.Mapping["roles"] is not YamlSequence { Items: { Count: <= MostUsers } items })
            {
                user.Error("roles", $"is no list of at most {MostUsers} names; {RolesOfUserAllowed}", EtcdRules.Auth);
                items = [];
            }

            foreach (var role in items.Select(item => user.TextOf(item, user.PathOf("roles"), RolesOfUserAllowed)).OfType<string>())
            {
                if (!known.Contains(role))
                {
                    user.Error("roles", $"{Shown.Quoted(role)} is no role of this document; {RolesOfUserAllowed}", EtcdRules.Auth);
                }

                roles.Add(role);
            }
        }

        user.Close(EtcdWordsOfOthers.Here);
        return name is null ? null : new(name, [.. roles.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)]);
    }

    private static EtcdRole? ReadRole(Fields role)
    {
        var name = ReadName(role);
        var permissions = Items(role, "permissions", PermissionsAllowed, MostPermissions)
            .Select(ReadPermission)
            .OfType<EtcdPermission>()
            .Distinct()
            .ToArray();
        if (permissions.GroupBy(one => one.Keys).FirstOrDefault(same => same.Skip(1).Any()) is { } twice)
        {
            role.Error("permissions", $"{Shown.Quoted(twice.Key.Display)} has two types; give it one", EtcdRules.Auth);
        }

        role.Close(EtcdWordsOfOthers.Here);
        return name is null ? null : EtcdRole.Create(name, permissions);
    }

    private static EtcdPermission? ReadPermission(Fields permission)
    {
        var type = permission.Text("type", TypeAllowed);
        var key = ReadKey(permission, "key");
        var end = ReadKey(permission, "rangeEnd");
        var prefix = ReadKey(permission, "prefix");
        permission.Close(EtcdWordsOfOthers.Here);
        if (type is not null && !Enum.GetNames<PermissionType>().Contains(type))
        {
            permission.Error("type", $"{Shown.Quoted(type)} is none; {TypeAllowed}", EtcdRules.Auth);
            return null;
        }

        KeyRange? keys = (key, end, prefix) switch
        {
            (null, null, { } below) => KeyRange.Below(below),
            ({ Length: > 0 } one, null, null) => KeyRange.FromKey(one),
            ({ Length: > 0 } first, { } last, null) when string.CompareOrdinal(first, last) < 0 => KeyRange.Between(first, last),
            _ => null,
        };
        if (keys is null)
        {
            permission.Findings.Error(
                permission.Location,
                permission.PathOf("key"),
                $"does not say for which keys: {KeysAllowed}, which comes after key",
                EtcdRules.Auth
            );
            return null;
        }

        return new(type is null ? PermissionType.ReadWrite : Enum.Parse<PermissionType>(type), keys.Value);
    }

    private static string? ReadKey(Fields permission, string name)
    {
        var key = permission.Text(name, KeysAllowed);
        if (key is { Length: > LongestKey })
        {
            permission.Error(name, $"is longer than {LongestKey} characters", EtcdRules.Auth);
        }

        return key;
    }

    private static string? ReadName(Fields fields)
    {
        var name = fields.RequiredText("name", NameAllowed);
        if (name is null)
        {
            return null;
        }

        if (name == EtcdAuth.Root)
        {
            fields.Error(
                "name",
                "root is this operator's own; give another name, and the role root where it is to do everything",
                EtcdRules.Auth
            );
        }
        else if (!Name().IsMatch(name))
        {
            fields.Error("name", $"{Shown.Quoted(name)} is not taken; {NameAllowed}", EtcdRules.Auth);
        }

        return name;
    }

    private static void Unique(Fields auth, string list, IEnumerable<string> names)
    {
        if (names.GroupBy(name => name).FirstOrDefault(same => same.Skip(1).Any()) is { } twice)
        {
            auth.Error(list, $"{Shown.Quoted(twice.Key)} is there twice; give it once", EtcdRules.Auth);
        }
    }

    private static IEnumerable<Fields> Items(Fields fields, string name, string allowed, int most)
    {
        fields.Ignore([name]);
        if (fields.Mapping[name] is not { } node)
        {
            return [];
        }

        if (
            node is not YamlSequence { Items: var items }
            || items.Count > most
            || items.Any(item => item is not (YamlMapping or YamlRefused))
        )
        {
            fields.Error(name, $"is no list of at most {most} mappings; {allowed}", EtcdRules.Auth);
            return [];
        }

        return items
            .Select((item, at) => (item, at))
            .Where(one => one.item is YamlMapping)
            .Select(one => new Fields((YamlMapping)one.item, $"{fields.PathOf(name)}[{one.at}]", fields.Findings));
    }

    /// <summary>It is part of a Secret's name, and the name in a certificate.</summary>
    [GeneratedRegex(@"\A[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex Name();
}
