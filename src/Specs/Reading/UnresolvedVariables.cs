using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Warns about Flux variables in a manifest that no Flux Kustomization substitutes. It is not an error, because the same syntax is valid in
/// shell commands and in text for people.
/// </summary>
internal static partial class UnresolvedVariables
{
    /// <summary>Kubernetes and shells expand their own variables in these fields of a container.</summary>
    private static readonly string[] ContainerFields = ["command", "args", "env"];

    public static void Warn(YamlMapping manifest, FindingList findings)
    {
        var scalars = YamlScalars.Below(manifest["spec"], "spec", text => text.Contains("${", StringComparison.Ordinal), ContainerFields);
        foreach (var (field, scalar) in scalars)
        {
            var variable = Variable().Matches(scalar.Text).FirstOrDefault(match => !IsEnvironmentVariable(manifest, match));
            if (variable is not null)
            {
                findings.Warn(
                    scalar.Location,
                    field,
                    $"unresolved variable {Shown.Shorten(variable.Value)}: no Flux Kustomization substitutes it, so the text is used as "
                        + "written. Write the value, or follow the folder that contains the Flux Kustomization",
                    DocumentRules.UnresolvedVariable
                );
            }
        }
    }

    /// <summary>A server may expand the environment variables of its own container, such as the pod's name in an external label.</summary>
    private static bool IsEnvironmentVariable(YamlMapping manifest, Match variable)
    {
        var name = variable.Groups["name"].Value;
        return name == "POD_NAME"
            || YamlScalars
                .Below(manifest["spec"], "spec", text => text == name, [])
                .Any(found => found.Field.Contains(".env[", StringComparison.Ordinal));
    }

    /// <summary>Matches <c>${NAME}</c>, <c>${NAME:=default}</c>, and Flux's escaped capture group <c>$${1}</c>.</summary>
    [GeneratedRegex(@"\$\{(?<name>[A-Z][A-Z0-9_]*)(?::?[=-][^{}]{0,200})?\}|\$\$\{[0-9]+\}", RegexOptions.CultureInvariant)]
    private static partial Regex Variable();
}
