using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.auth</c>.</summary>
internal static class EtcdAuthReader
{
    public static EtcdAuth? Read(SpecSection spec, EtcdTls? tls, EtcdVersion? version)
    {
        if (spec.GetSection("auth") is not { } auth)
        {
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

        var roles = auth.GetSections("roles").Select(ReadRole).OfType<EtcdRole>().ToArray();
        var known = roles.Select(role => role.Name).Append(EtcdAuth.Root).ToHashSet(StringComparer.Ordinal);
        var users = auth.GetSections("users").Select(user => ReadUser(user, known)).OfType<EtcdUser>().ToArray();
        Unique(auth, "roles", roles.Select(role => role.Name));
        Unique(auth, "users", users.Select(user => user.Name));
        return EtcdAuth.Create(users, roles);
    }

    private static void CheckRelease(Fields spec, EtcdVersion version)
    {
        if (EtcdReleases.Find(version) is not { } release)
        {
            // EtcdImageReader already reports the unknown release.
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

    private static EtcdUser? ReadUser(SpecSection user, HashSet<string> known)
    {
        var advice = user.GetAdvice("roles");
        if (!user.Has("roles"))
        {
            user.Warn("roles", $"are missing, so the user may do nothing; {advice}", EtcdRules.Auth);
        }

        var roles = user["roles"].Texts.ToList();
        foreach (var role in roles.Where(role => !known.Contains(role)))
        {
            user.Error("roles", $"{Shown.Quoted(role)} is no role of this document; {advice}", EtcdRules.Auth);
        }

        return user["name"].Text is { } name ? new(name, [.. roles.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)]) : null;
    }

    private static EtcdRole? ReadRole(SpecSection role)
    {
        var permissions = role.GetSections("permissions").Select(ReadPermission).OfType<EtcdPermission>().Distinct().ToArray();
        if (permissions.GroupBy(one => one.Keys).FirstOrDefault(same => same.Skip(1).Any()) is { } twice)
        {
            role.Error("permissions", $"{Shown.Quoted(twice.Key.Display)} has two types; give it one", EtcdRules.Auth);
        }

        return role["name"].Text is { } name ? EtcdRole.Create(name, permissions) : null;
    }

    private static EtcdPermission? ReadPermission(SpecSection permission)
    {
        var type = permission.GetChoice<PermissionType>("type");
        if (type is null && permission["type"].Exists)
        {
            // The validation against EtcdFieldTable already reports the invalid type.
            return null;
        }

        KeyRange? keys = (permission["key"].Text, permission["rangeEnd"].Text, permission["prefix"].Text) switch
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
                $"does not say for which keys: {permission.GetAdvice("key")}, which comes after key",
                EtcdRules.Auth
            );
            return null;
        }

        return new(type ?? PermissionType.ReadWrite, keys.Value);
    }

    private static void Unique(Fields auth, string list, IEnumerable<string> names)
    {
        if (names.GroupBy(name => name).FirstOrDefault(same => same.Skip(1).Any()) is { } twice)
        {
            auth.Error(list, $"{Shown.Quoted(twice.Key)} is there twice; give it once", EtcdRules.Auth);
        }
    }
}
