namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Warns if a manifest contains Flux variables, but no Flux Kustomization substitutes them. The finding is only a warning, because the same
/// syntax is valid in shell commands and in descriptive text.
/// </summary>
internal static partial class UnresolvedVariables
{
    /// <summary>
    /// The maximum number of values to check, and of variables to check in each value. The limit is needed because each variable requires a
    /// search of the whole manifest.
    /// </summary>
    private const int MaxChecked = 30;

    /// <summary>Not checked, because Kubernetes and shells expand their own variables in these fields.</summary>
    private static readonly string[] ContainerFields = ["command", "args", "env"];

    public static void AddWarnings(YamlMapping manifest, FindingList findings)
    {
        var scalars = YamlScalars.Find(manifest["spec"], "spec", text => text.Contains("${", StringComparison.Ordinal), ContainerFields);
        foreach (var (field, scalar) in scalars.Take(MaxChecked))
        {
            var unresolvedVariable = VariablePattern()
                .Matches(scalar.Text)
                .Take(MaxChecked)
                .FirstOrDefault(match => !IsExpandedLater(manifest, field, match.Groups["name"].Value));
            if (unresolvedVariable is not null)
            {
                findings.Warn(
                    scalar.Location,
                    field,
                    $"unresolved variable {DisplayText.EscapeAndShorten(unresolvedVariable.Value)} is treated as literal text, "
                        + "because no Flux Kustomization defines it. Replace the variable with its value, "
                        + "or point the operator to the folder that contains the Flux Kustomization",
                    ManifestRules.UnresolvedVariable
                );
            }
        }
    }

    /// <summary>Lowercase names in annotations are usually Grafana variables in links.</summary>
    private static bool IsExpandedLater(YamlMapping manifest, string field, string name)
    {
        var isPodNameLabel = name == "POD_NAME" && field.StartsWith("spec.externalLabels", StringComparison.Ordinal);
        var isGrafanaVariable = field.Contains("annotations", StringComparison.Ordinal) && name.Any(char.IsAsciiLetterLower);
        return isPodNameLabel || isGrafanaVariable || IsCaptureGroupOrEnvironmentVariable(manifest, name);
    }

    private static bool IsCaptureGroupOrEnvironmentVariable(YamlMapping manifest, string name)
    {
        bool DefinesCaptureGroup(string text) => text.Contains($"<{name}>", StringComparison.Ordinal);
        bool MentionsName(string text) => text == name || DefinesCaptureGroup(text);
        static bool IsEnvironmentField(string field) => field.Contains(".env[", StringComparison.Ordinal);

        var mentions = YamlScalars.Find(manifest["spec"], "spec", MentionsName, skippedKeys: []);
        return mentions.Exists(mention => DefinesCaptureGroup(mention.Scalar.Text) || IsEnvironmentField(mention.Field));
    }

    /// <summary>Matches <c>${NAME}</c>, <c>${NAME:=default}</c>, and Flux's escaped capture group <c>$${1}</c>.</summary>
    [GeneratedRegex(@"\$\{(?<name>[A-Za-z][A-Za-z0-9_]*)(?::?[=-][^{}]{0,200})?\}|\$\$\{[0-9]+\}", RegexOptions.CultureInvariant)]
    private static partial Regex VariablePattern();
}
