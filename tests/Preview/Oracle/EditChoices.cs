namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>Builds the edits of the catalogs, and the YAML values that they set.</summary>
internal static class EditChoices
{
    /// <summary>Returns one edit for each value of a field.</summary>
    public static IEnumerable<ManifestEdit> Vary(string resource, string path, params string[] values) =>
        values.Select(value => ManifestEdit.Set(resource, path, value));

    /// <summary>Changes the label by which a server selects a resource, and a label that no server reads.</summary>
    public static IEnumerable<ManifestEdit> VaryLabels(string resource) =>
        [
            ManifestEdit.Remove(resource, "metadata/labels/release"),
            ManifestEdit.Set(resource, "metadata/labels/release", "mian"),
            ManifestEdit.Set(resource, "metadata/labels/owner", "sre"),
        ];

    public static string Drop(string label, string regex) => $"[{{action: drop, sourceLabels: [{label}], regex: '{regex}'}}]";

    public static string Keep(string label, string regex) => $"[{{action: keep, sourceLabels: [{label}], regex: '{regex}'}}]";

    public static string DropLabel(string regex) => $"[{{action: labeldrop, regex: '{regex}'}}]";

    public static string SetLabel(string label, string value) => $"[{{action: replace, targetLabel: {label}, replacement: '{value}'}}]";

    public static string CopyLabel(string source, string target) =>
        $"[{{action: replace, sourceLabels: [{source}], targetLabel: {target}}}]";

    public static string MatchLabels(string labels) => $"{{matchLabels: {{{labels}}}}}";

    public static string MatchExpression(string key, string comparison, string values) =>
        $"{{matchExpressions: [{{key: {key}, operator: {comparison}, values: [{values}]}}]}}";
}
