using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Warns about Flux variables in a manifest that no Flux Kustomization substitutes. It is not an error, because the same syntax is valid in
/// shell commands and in text for people.
/// </summary>
internal static partial class UnresolvedVariables
{
    /// <summary>The number of checks is limited, because each variable requires a search of the whole manifest.</summary>
    private const int MaxChecked = 30;

    /// <summary>Kubernetes and shells expand their own variables in these fields of a container.</summary>
    private static readonly string[] ContainerFields = ["command", "args", "env"];

    public static void Warn(YamlMapping manifest, FindingList findings)
    {
        var scalars = YamlScalars.Below(manifest["spec"], "spec", text => text.Contains("${", StringComparison.Ordinal), ContainerFields);
        foreach (var (field, scalar) in scalars.Take(MaxChecked))
        {
            var variable = Variable()
                .Matches(scalar.Text)
                .Take(MaxChecked)
                .FirstOrDefault(match => !IsExpandedLater(manifest, field, match.Groups["name"].Value));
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

    /// <summary>
    /// Returns true for a named capture group, for an environment variable of the server's own container, and for a lowercase name in an
    /// annotation, which is usually a Grafana variable in a link.
    /// </summary>
    private static bool IsExpandedLater(YamlMapping manifest, string field, string name) =>
        name == "POD_NAME"
        || (field.Contains("annotations", StringComparison.Ordinal) && name.Any(char.IsAsciiLetterLower))
        || YamlScalars
            .Below(manifest["spec"], "spec", text => text == name || text.Contains($"<{name}>", StringComparison.Ordinal), [])
            .Exists(found => found.Scalar.Text != name || found.Field.Contains(".env[", StringComparison.Ordinal));

    /// <summary>Matches <c>${NAME}</c>, <c>${NAME:=default}</c>, and Flux's escaped capture group <c>$${1}</c>.</summary>
    [GeneratedRegex(@"\$\{(?<name>[A-Za-z][A-Za-z0-9_]*)(?::?[=-][^{}]{0,200})?\}|\$\$\{[0-9]+\}", RegexOptions.CultureInvariant)]
    private static partial Regex Variable();
}
