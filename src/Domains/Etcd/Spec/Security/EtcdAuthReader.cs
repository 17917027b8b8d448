using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec.Security;

internal static class EtcdAuthReader
{
    public static EtcdAuth? Read(SpecSection spec, Metadata? metadata, EtcdTls? tls, EtcdVersion? version)
    {
        if (spec.GetSection("auth") is not { } auth)
        {
            return null;
        }

        ValidateTlsSupportsAuth(spec, tls);
        if (version is not null)
        {
            ValidateVersionSupportsAuth(spec, version.Value);
        }

        var roles = auth.GetSections("roles").Select(ReadRole).OfType<EtcdRole>().ToArray();
        var definedRoleNames = roles.Select(role => role.Name).Append(EtcdAuth.Root).ToHashSet(StringComparer.Ordinal);
        var users = auth.GetSections("users").Select(user => ReadUser(user, definedRoleNames, metadata)).OfType<EtcdUser>().ToArray();
        ValidateUniqueNames(auth, "roles", roles.Select(role => role.Name));
        ValidateUniqueNames(auth, "users", users.Select(user => user.Name));
        ValidatePasswordCount(auth, users);
        return EtcdAuth.Create(users, roles) with { Prune = auth["prune"].Boolean ?? false };
    }

    private static void ValidatePasswordCount(SpecSection auth, EtcdUser[] users)
    {
        if (users.Count(user => user.Password is not null) > EtcdPassword.MaxUsers)
        {
            auth.AddError(
                "users",
                $"at most {EtcdPassword.MaxUsers} users can have a password. Use client certificates for applications that support them",
                EtcdValidationRules.Auth
            );
        }
    }

    private static void ValidateTlsSupportsAuth(SpecSection spec, EtcdTls? tls)
    {
        if (tls is not { Clients: TlsMode.Required })
        {
            spec.AddError(
                "auth",
                "authentication requires TLS, because etcd identifies users by their client certificates. Set tls: {} and omit "
                    + "tls.client.mode",
                EtcdValidationRules.Auth
            );
        }

        if (tls is { Certificates: not null })
        {
            spec.AddError(
                "auth",
                "cannot be combined with tls.certificates, because the operator must issue a certificate for each user. "
                    + "Remove tls.certificates. To sign the certificates with your own CA, set tls.issuer",
                EtcdValidationRules.Auth
            );
        }
    }

    private static void ValidateVersionSupportsAuth(Fields spec, EtcdVersion version)
    {
        if (EtcdReleases.Find(version) is not { } release)
        {
            // EtcdImageReader already reports the unknown release.
            return;
        }

        if (release.FirstWithAuth is not { } minVersion)
        {
            spec.AddError(
                "auth",
                $"authentication is not supported with etcd {release.Major}.{release.Minor}, because that version cannot "
                    + $"report whether authentication is enabled. Use a newer version, such as {EtcdReleases.Recommended}",
                EtcdValidationRules.Auth
            );
        }
        else if (version < minVersion)
        {
            spec.AddError(
                "auth",
                $"etcd {version} lets users bypass their permissions (CVE-2026-33413, CVE-2026-44283). Use version {minVersion} or later",
                EtcdValidationRules.Auth
            );
        }
        else if (version < release.FirstWithAuthOfWatches)
        {
            spec.Warn(
                "auth",
                $"in etcd {version}, a user who can read one key can also watch all keys that sort after that key "
                    + $"(CVE-2026-73499). Use version {release.FirstWithAuthOfWatches} or later",
                EtcdValidationRules.Auth
            );
        }
    }

    private static EtcdUser? ReadUser(SpecSection user, HashSet<string> definedRoleNames, Metadata? metadata)
    {
        var advice = user.GetAdvice("roles");
        if (!user.Has("roles"))
        {
            user.Warn("roles", $"the user has no roles and therefore no permissions: {advice}", EtcdValidationRules.Auth);
        }

        var roles = user["roles"].Texts.ToList();
        foreach (var role in roles.Where(role => !definedRoleNames.Contains(role)))
        {
            user.AddError("roles", $"role {DisplayText.Quote(role)} is not defined in this manifest: {advice}", EtcdValidationRules.Auth);
        }

        var password = ReadPassword(user, metadata);
        if (user["name"].Text is not { } userName)
        {
            return null;
        }

        var sortedRoles = roles.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
        return new EtcdUser(userName, [.. sortedRoles]) { Password = password };
    }

    private static EtcdPassword? ReadPassword(SpecSection user, Metadata? metadata)
    {
        if (user.GetSection("password") is not { } password)
        {
            return null;
        }

        if (password["secret"].Text is not { } secretName)
        {
            return null;
        }

        if (user["name"].Text == EtcdAuth.Client)
        {
            user.AddError(
                "password",
                $"the user \"{EtcdAuth.Client}\" cannot have a password, because applications authenticate as this user with the "
                    + "cluster's shared client certificate. Add a user with a different name",
                EtcdValidationRules.Auth
            );
        }

        if (metadata is not null && IsReservedSecretName(secretName, metadata.Key.Name))
        {
            password.AddError(
                "secret",
                $"the Secret name {secretName} is reserved, because the operator stores a certificate in that Secret. Use a different name",
                EtcdValidationRules.Auth
            );
        }

        return new(secretName, password["key"].Text ?? EtcdPassword.DefaultKey);
    }

    private static bool IsReservedSecretName(string secretName, string clusterName) =>
        secretName == clusterName + EtcdSecretSuffixes.Authority || EtcdSecretSuffixes.IsCertificateSecret(secretName, clusterName);

    private static EtcdRole? ReadRole(SpecSection role)
    {
        var permissions = role.GetSections("permissions").Select(ReadPermission).OfType<EtcdPermission>().Distinct().ToArray();
        var duplicate = permissions.GroupBy(permission => permission.Keys).FirstOrDefault(group => group.Count() > 1);
        if (duplicate is not null)
        {
            role.AddError(
                "permissions",
                $"{DisplayText.Quote(duplicate.Key.Display)} is listed more than once with different permission types. Keep only one entry",
                EtcdValidationRules.Auth
            );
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

        var keyRange = CreateKeyRangeIfValid(permission["key"].Text, permission["rangeEnd"].Text, permission["prefix"].Text);
        if (keyRange is null)
        {
            permission.Findings.AddError(
                permission.Location,
                permission.GetPath("key"),
                $"missing or invalid key range: {permission.GetAdvice("key")}. If you set rangeEnd, it must sort after key",
                EtcdValidationRules.Auth
            );
            return null;
        }

        return new(type ?? PermissionType.ReadWrite, keyRange.Value);
    }

    private static KeyRange? CreateKeyRangeIfValid(string? key, string? rangeEnd, string? prefix)
    {
        if (prefix is not null)
        {
            return key is null && rangeEnd is null ? KeyRange.FromPrefix(prefix) : null;
        }

        if (string.IsNullOrEmpty(key))
        {
            return null;
        }

        if (rangeEnd is null)
        {
            return KeyRange.FromKey(key);
        }

        return string.CompareOrdinal(key, rangeEnd) < 0 ? KeyRange.FromBounds(key, rangeEnd) : null;
    }

    private static void ValidateUniqueNames(Fields auth, string fieldName, IEnumerable<string> names)
    {
        var duplicate = names.GroupBy(name => name).FirstOrDefault(group => group.Count() > 1);
        if (duplicate is not null)
        {
            auth.AddError(fieldName, $"duplicate name {DisplayText.Quote(duplicate.Key)}. Names must be unique", EtcdValidationRules.Auth);
        }
    }
}
