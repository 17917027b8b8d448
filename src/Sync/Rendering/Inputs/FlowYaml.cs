namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Writes a tree as flow-style YAML without aliases, tags or comments. Every YAML parser reads this subset the same way.</summary>
internal static class FlowYaml
{
    /// <summary>The maximum length of the output. A limit is needed, because YAML aliases can expand a small file to gigabytes.</summary>
    private const int MaxLength = 4 * 1024 * 1024;

    /// <exception cref="BuildException">The tree is too large, or contains a value that could not be parsed.</exception>
    public static string Write(YamlNode? node) => node is null ? "" : Append(new(), node).ToString();

    private static StringBuilder Append(StringBuilder text, YamlNode node)
    {
        if (text.Length > MaxLength)
        {
            throw new BuildException(node.Location, $"cannot build: the settings exceed {MaxLength} characters. Move patches to files");
        }

        switch (node)
        {
            case YamlMapping mapping:
                text.Append('{');
                foreach (var (key, value) in mapping.Entries)
                {
                    AppendQuoted(text, key.Text).Append(": ");
                    Append(text, value).Append(", ");
                }
                return text.Append('}');
            case YamlSequence sequence:
                text.Append('[');
                sequence.Items.ForEach(item => Append(text, item).Append(", "));
                return text.Append(']');
            case YamlScalar { Type: ScalarType.Null }:
                return text.Append("null");
            case YamlScalar { Plain: true } scalar when scalar.Type != ScalarType.Text || CoreSchema.IsAmbiguous(scalar.Text):
                return text.Append(scalar.Text);
            case YamlScalar scalar:
                return AppendQuoted(text, scalar.Text);
            default:
                throw new BuildException(
                    node.Location,
                    "cannot build: YAML tags and templates are not supported here. Use a literal value"
                );
        }
    }

    private static StringBuilder AppendQuoted(StringBuilder text, string value)
    {
        text.Append('"');
        foreach (var rune in value.EnumerateRunes())
        {
            if (rune.Value is >= ' ' and <= '~' and not ('"' or '\\'))
            {
                text.Append((char)rune.Value);
            }
            else
            {
                text.Append(CultureInfo.InvariantCulture, $"\\U{rune.Value:X8}");
            }
        }

        return text.Append('"');
    }
}
