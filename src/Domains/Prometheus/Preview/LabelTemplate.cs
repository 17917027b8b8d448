namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Expands the templates in a rule's labels that only copy another label.</summary>
internal static partial class LabelTemplate
{
    /// <returns>The value, or null if the template does anything else.</returns>
    public static string? Expand(
        string template,
        IReadOnlyDictionary<string, string> labels,
        IReadOnlyDictionary<string, string> externalLabels
    )
    {
        if (!IsTemplate(template))
        {
            return template;
        }

        var hasOtherActions = IsTemplate(ReferenceRegex().Replace(template, ""));
        if (hasOtherActions)
        {
            return null;
        }

        return ReferenceRegex().Replace(template, reference => ResolveLabelReference(reference, labels, externalLabels));
    }

    private static string ResolveLabelReference(
        Match reference,
        IReadOnlyDictionary<string, string> labels,
        IReadOnlyDictionary<string, string> externalLabels
    )
    {
        var referencedLabels = reference.Groups["external"].Success ? externalLabels : labels;
        return referencedLabels.GetValueOrDefault(reference.Groups["name"].Value, "");
    }

    public static IEnumerable<string> ListLabels(string template) =>
        ReferenceRegex().Matches(template).Select(reference => reference.Groups["name"].Value);

    public static bool IsTemplate(string text) => text.Contains("{{", StringComparison.Ordinal);

    public static bool UsesValue(string template) => ValueRegex().IsMatch(template);

    [GeneratedRegex(
        @"(?:\s*\{\{-\s|\{\{)\s*(?:index\s+)?(?:\$labels|\.Labels|(?<external>\$externalLabels|\.ExternalLabels))"
            + @"(?:\.(?<name>\w+)|\s+""(?<name>[^""\\]+)"")\s*(?:\s-\}\}\s*|\}\})"
    )]
    private static partial Regex ReferenceRegex();

    [GeneratedRegex(@"\{\{[^}]*(?:\$value|\.Value)\b")]
    private static partial Regex ValueRegex();
}
