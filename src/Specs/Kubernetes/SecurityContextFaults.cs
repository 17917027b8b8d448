using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;
using static GitOpsOperator.Specs.Kubernetes.StructureFaults;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates the security contexts of pods and containers as the API server does.</summary>
internal static partial class SecurityContextFaults
{
    public static IEnumerable<StructureFault> OfContext(YamlMapping context) =>
        [.. OfNumbers(context, 0, int.MaxValue, "runAsUser", "runAsGroup", "fsGroup"), .. OfGroups(context), .. OfSysctls(context)];

    public static IEnumerable<StructureFault> OfWindowsOptions(YamlMapping options) =>
        [
            .. OfEmptyOptions(options, "gmsaCredentialSpec", "gmsaCredentialSpecName", "runAsUserName"),
            .. OfText(options, "gmsaCredentialSpecName", KubernetesText.IsHost, "name", "use lowercase letters, digits, hyphens and dots"),
            .. OfText(
                options,
                "runAsUserName",
                WindowsUser().IsMatch,
                "Windows user",
                @"use USER or DOMAIN\USER, where USER has at most 104 characters and no special characters"
            ),
        ];

    private static IEnumerable<StructureFault> OfGroups(YamlMapping context) =>
        ((context["supplementalGroups"] as YamlSequence)?.Items ?? [])
            .Where(group => IsOutOfRange(group, 0, int.MaxValue))
            .Select(group => new StructureFault(
                "supplementalGroups",
                group,
                $"invalid group ID {group.TextOf()}. Use a value from 0 to {int.MaxValue}",
                DocumentRules.FieldValue
            ));

    private static IEnumerable<StructureFault> OfSysctls(YamlMapping context)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var sysctl in ((context["sysctls"] as YamlSequence)?.Items ?? []).OfType<YamlMapping>())
        {
            if (sysctl["name"].TextOf() is not { } name)
            {
                continue;
            }

            if (name.Length > 253 || !SysctlName().IsMatch(name))
            {
                yield return new(
                    "sysctls",
                    sysctl,
                    $"invalid sysctl name {Shown.Quoted(name)}. Use a name such as net.core.somaxconn",
                    DocumentRules.FieldValue
                );
            }
            else if (!names.Add(name))
            {
                yield return new(
                    "sysctls",
                    sysctl,
                    $"duplicate sysctl {Shown.Quoted(name)}. Remove one of the entries",
                    DocumentRules.FieldValue
                );
            }
        }
    }

    [GeneratedRegex(@"\A([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?\z")]
    private static partial Regex SysctlName();

    [GeneratedRegex("""\A([^\\\x00-\x1F]{1,255}\\)?(?![. ]+\z)[^"/\\:;|=,+*?<>@\[\]\x00-\x1F]{1,104}\z""")]
    private static partial Regex WindowsUser();
}
