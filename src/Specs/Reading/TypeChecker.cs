namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Checks the YAML types of manifest values. Metadata, the operator's own fields and upstream fields all use these checks, so the same
/// mistake gets the same rule ID everywhere.
/// </summary>
internal static class TypeChecker
{
    public const string BooleanAdvice = "use true or false, without quotes";

    public static bool? ReadBoolean(this FindingList findings, YamlNode node, string field)
    {
        if (node is YamlScalar { Type: ScalarType.Boolean } scalar)
        {
            return scalar.Text[0] is 't' or 'T';
        }

        findings.ReportWrongType(node, field, BooleanAdvice);
        return null;
    }

    /// <param name="advice">The fix if the scalar is a number or a boolean.</param>
    public static string? ReadText(this FindingList findings, YamlScalar scalar, string field, string advice)
    {
        var variableAdvice = scalar.Expression is { } expression
            ? $"Kustomize removes the quotes around variables. Write ${{quote}}{DisplayText.EscapeAndShorten(expression)}${{quote}}, "
                + "and add quote: '\"' to postBuild.substitute"
            : null;
        var isAmbiguous = findings.ReportIfAmbiguous(scalar, field, variableAdvice ?? "put the value in quotes");
        if (isAmbiguous)
        {
            return null;
        }

        if (scalar.Type != ScalarType.Text)
        {
            findings.ReportWrongType(scalar, field, variableAdvice ?? advice);
            return null;
        }

        return scalar.Text;
    }

    /// <summary>Reports a wrong type unless the value fits. Returns <paramref name="isValid"/>.</summary>
    public static bool ExpectType(this FindingList findings, bool isValid, YamlNode node, string field, string advice)
    {
        if (!isValid)
        {
            findings.ReportWrongType(node, field, advice);
        }

        return isValid;
    }

    /// <summary>Reports a wrong type, unless the parser has already reported the node.</summary>
    public static void ReportWrongType(this FindingList findings, YamlNode node, string field, string advice)
    {
        if (node is not YamlRefused)
        {
            var message = $"wrong type: found {node.Description}. {DisplayText.AsSentence(advice)}";
            findings.AddValueError(node, node.Location, field, message, ManifestRules.WrongType);
        }
    }

    public static bool ReportIfAmbiguous(this FindingList findings, YamlScalar scalar, string field, string advice)
    {
        if (!scalar.Plain || !CoreSchema.IsAmbiguous(scalar.Text))
        {
            return false;
        }

        var message = $"the unquoted value {DisplayText.EscapeAndShorten(scalar.Text)} has different meanings in YAML 1.1 and 1.2";
        findings.AddError(scalar.Location, field, $"{message}. {DisplayText.AsSentence(advice)}", ManifestRules.AmbiguousValue);
        return true;
    }

    /// <summary>Reports an unknown field, unless the parser has already reported its value.</summary>
    public static void ReportUnknownField(this FindingList findings, FindingSeverity severity, YamlEntry entry, string field, string hint)
    {
        if (entry.Value is not YamlRefused)
        {
            findings.Add(severity, entry.Key.Location, field, $"unknown field. {DisplayText.AsSentence(hint)}", ManifestRules.UnknownField);
        }
    }
}
