namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// Reports syntax errors in notification templates. The findings are warnings, because an error would make the operator reject the whole
/// manifest, including the receivers that work. The <c>validate</c> command reports the same findings as errors.
/// </summary>
internal static class TemplateValidator
{
    /// <summary>The endings of fields that Alertmanager does not treat as templates, in lowercase and without underscores.</summary>
    private static readonly string[] LiteralFieldEndings =
    [
        "httpconfig",
        "tlsconfig",
        "sigv4",
        "password",
        "secret",
        "token",
        "tokenid",
        "key",
        "file",
        "authusername",
        "authidentity",
        "apiurl",
        "webhookurl",
    ];

    /// <summary>Checks a list of receivers, in the format of an AlertmanagerConfig or in Alertmanager's native format.</summary>
    public static void CheckReceivers(FindingList findings, YamlNode? receivers, string path)
    {
        foreach (var (index, receiver) in ((receivers as YamlSequence)?.Items ?? []).Index())
        {
            var fields = (receiver as YamlMapping)?.Entries ?? [];
            foreach (var (key, integrations) in fields.Where(entry => entry.Value is YamlSequence))
            {
                CheckNestedTemplates(findings, integrations, FindingList.JoinPath($"{path}[{index}]", key.Text));
            }
        }
    }

    public static void CheckText(FindingList findings, YamlScalar template, string path, string consequence)
    {
        var syntaxError = GoTemplateSyntax.FindError(template.Text);
        if (syntaxError is null)
        {
            return;
        }

        var (line, message) = syntaxError.Value;

        var position = template.IsLiteralBlock || line == 0 ? "" : $" in line {line + 1} of the value";
        findings.Warn(
            template.LocateLine(line),
            path,
            $"invalid template{position}, so {consequence}: {message}",
            AlertmanagerValidationRules.TemplateSyntax
        );
    }

    private static void CheckNestedTemplates(FindingList findings, YamlNode node, string path)
    {
        switch (node)
        {
            case YamlScalar scalar:
                CheckText(findings, scalar, path, "these notifications fail");
                break;
            case YamlSequence list:
                foreach (var (index, item) in list.Items.Index())
                {
                    CheckNestedTemplates(findings, item, $"{path}[{index}]");
                }

                break;
            case YamlMapping mapping:
                foreach (var (key, value) in mapping.Entries.Where(entry => !IsLiteralField(entry.Key.Text)))
                {
                    CheckNestedTemplates(findings, value, FindingList.JoinPath(path, key.Text));
                }

                break;
        }
    }

    public static bool IsLiteralField(string field)
    {
        var name = field.Replace("_", "", StringComparison.Ordinal);
        return LiteralFieldEndings.Any(ending => name.EndsWith(ending, StringComparison.OrdinalIgnoreCase));
    }
}
