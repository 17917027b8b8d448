using static GitOpsOperator.Specs.Kubernetes.StructureValidator;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates the security contexts of pods and containers as the API server does.</summary>
internal static partial class SecurityContextValidator
{
    private const int MaxAppArmorProfileBytes = 4095;
    private const int MaxCredentialSpecBytes = 64 * 1024;

    public static IEnumerable<StructureError> ValidateContext(YamlMapping context) =>
        [
            .. ValidateNumbers(context, min: 0, max: int.MaxValue, "runAsUser", "runAsGroup", "fsGroup"),
            .. ValidateSupplementalGroups(context),
            .. ValidateSysctls(context),
        ];

    public static IEnumerable<StructureError> ValidateWindowsOptions(YamlMapping options) =>
        [
            .. ValidateOptionsNotEmpty(options, "gmsaCredentialSpec", "gmsaCredentialSpecName", "runAsUserName"),
            .. ValidateText(
                options,
                "gmsaCredentialSpecName",
                KubernetesText.IsHost,
                "name",
                "use lowercase letters, digits, hyphens and dots"
            ),
            .. ValidateText(
                options,
                "gmsaCredentialSpec",
                text => Encoding.UTF8.GetByteCount(text) <= MaxCredentialSpecBytes,
                "credential spec",
                "use at most 64 KiB"
            ),
            .. ValidateText(
                options,
                "runAsUserName",
                WindowsUserRegex().IsMatch,
                "Windows user",
                @"use USER or DOMAIN\USER, where USER has at most 104 characters and no special characters"
            ),
        ];

    /// <summary>Validates a seccomp or AppArmor profile. Both have the same type in the field table.</summary>
    public static IEnumerable<StructureError> ValidateProfile(YamlMapping profile, string path)
    {
        const string Field = "localhostProfile";
        var isLocalhost = profile["type"].GetText() == "Localhost";
        var hasProfile = profile[Field].GetText() is { Length: > 0 };
        if (isLocalhost != hasProfile)
        {
            return [StructureError.ForValue(profile, Field, "must be set if type is Localhost, and must not be set for other types")];
        }

        return path.EndsWith(".seccompProfile", StringComparison.Ordinal)
            ? ValidateText(
                profile,
                Field,
                KubernetesText.IsDescendingPath,
                "profile path",
                "use a path relative to the kubelet's seccomp directory, without a \"..\" segment"
            )
            : ValidateText(
                profile,
                Field,
                name => name == name.Trim() && Encoding.UTF8.GetByteCount(name) <= MaxAppArmorProfileBytes,
                "profile name",
                $"use at most {MaxAppArmorProfileBytes} bytes, without leading or trailing spaces"
            );
    }

    private static IEnumerable<StructureError> ValidateSupplementalGroups(YamlMapping context)
    {
        var groupIds = (context["supplementalGroups"] as YamlSequence)?.Items ?? [];
        foreach (var groupId in groupIds.Where(groupId => IsOutOfRange(groupId, min: 0, max: int.MaxValue)))
        {
            var message = $"invalid group ID {groupId.GetText()}. Use a value from 0 to {int.MaxValue}";
            yield return new("supplementalGroups", groupId, message, ManifestRules.FieldValue);
        }
    }

    private static IEnumerable<StructureError> ValidateSysctls(YamlMapping context)
    {
        var seenNames = new HashSet<string>(StringComparer.Ordinal);
        var sysctls = (context["sysctls"] as YamlSequence)?.Items ?? [];
        foreach (var sysctl in sysctls.OfType<YamlMapping>())
        {
            if (sysctl["name"].GetText() is not { } name)
            {
                continue;
            }

            if (name.Length > 253 || !SysctlNameRegex().IsMatch(name))
            {
                var message = $"invalid sysctl name {DisplayText.Quote(name)}. Use a name such as net.core.somaxconn";
                yield return new("sysctls", sysctl, message, ManifestRules.FieldValue);
            }
            else if (!seenNames.Add(name))
            {
                var message = $"duplicate sysctl {DisplayText.Quote(name)}. Remove one of the entries";
                yield return new("sysctls", sysctl, message, ManifestRules.FieldValue);
            }
        }
    }

    [GeneratedRegex(@"\A([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?\z")]
    private static partial Regex SysctlNameRegex();

    [GeneratedRegex("""\A([^\\\x00-\x1F]{1,255}\\)?(?![. ]+\z)[^"/\\:;|=,+*?<>@\[\]\x00-\x1F]{1,104}\z""")]
    private static partial Regex WindowsUserRegex();
}
