namespace GitOpsOperator.Specs.Configuration;

/// <summary>
/// Parses YAML that users write in the native format of a program such as Alertmanager, for example a configuration in a Secret.
/// </summary>
public static class ConfigParser
{
    /// <summary>A Secret holds at most 1 MiB, but YAML aliases can expand to a much larger tree.</summary>
    private static readonly ReadingLimits Limits = new() { NodesPerDocument = 400_000, Depth = 64 };

    /// <returns>The root node, or null if the text contains no YAML document.</returns>
    /// <exception cref="InvalidDataException">
    /// The text is invalid. The message reports the cause and location, and never quotes the content. The message has no subject ("is not
    /// valid YAML"), so the caller must prepend the name of the configuration.
    /// </exception>
    public static ConfigNode? Parse(string text)
    {
        var document = YamlDocument.ReadConfiguration(path: "", text, Limits);
        if (document.Findings.HasErrors)
        {
            var firstError = document.Findings.ListFindings(subject: null, limit: 1).First();
            throw new InvalidDataException(DescribeParseError(firstError));
        }

        return document.Root is { } root ? Convert(root) : null;
    }

    /// <summary>The finding's own message is not used, because it can quote a password.</summary>
    private static string DescribeParseError(Finding error) =>
        error.Rule switch
        {
            var rule when rule == ManifestRules.TooManyNodes.Id => $"has more than {Limits.NodesPerDocument} keys and values",
            var rule when rule == ManifestRules.TooDeep.Id => $"has more than {Limits.Depth} levels of nesting",
            var rule when rule == ManifestRules.YamlKey.Id => "has a key that is not a string",
            _ => $"is not valid YAML (line {error.Location.Line}, column {error.Location.Column})",
        };

    public static ConfigNode Convert(YamlNode node)
    {
        // Unquoted scalars remain unquoted in the output, so that Prometheus or Alertmanager infers the type that the author intended.
        if (node is YamlScalar scalar)
        {
            var shouldStayUnquoted = scalar.Plain && IsEmptyOrSimpleToken(scalar.Text);
            return new ConfigScalar(scalar.Text, isText: !shouldStayUnquoted);
        }

        if (node is YamlSequence sequence)
        {
            return new ConfigSequence(sequence.Items.Select(Convert));
        }

        var mapping = new ConfigMapping();
        foreach (var (key, value) in ((YamlMapping)node).Entries)
        {
            mapping.Add(key.Text, Convert(value));
        }

        return mapping;
    }

    /// <summary>
    /// Returns whether the text is empty or a short, simple token, such as a number, a boolean, null or a word. These tokens have the same
    /// meaning in any YAML context.
    /// </summary>
    private static bool IsEmptyOrSimpleToken(string text)
    {
        const int MaxTokenLength = 31;
        return text.Length <= MaxTokenLength && text.All(IsTokenCharacter) && !text.EndsWith(':') && text != "-";
    }

    private static bool IsTokenCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '+' or '~' or '_' or ':';
}
