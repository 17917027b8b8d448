namespace GitOpsOperator.Specs.Reading;

/// <summary>Flattens a manifest into field paths and values, which are used to show how two versions differ.</summary>
public static class ManifestFields
{
    public static ImmutableSortedDictionary<string, string> Flatten(YamlMapping root)
    {
        var valuesByPath = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var entry in root.Entries.Where(entry => entry.Key.Text is "metadata" or "spec"))
        {
            AddLeafFields(valuesByPath, entry.Key.Text, entry.Value);
        }

        return valuesByPath.ToImmutable();
    }

    private static void AddLeafFields(ImmutableSortedDictionary<string, string>.Builder valuesByPath, string path, YamlNode node)
    {
        switch (node)
        {
            case YamlMapping { Entries.Count: > 0 } mapping:
                foreach (var entry in mapping.Entries)
                {
                    AddLeafFields(valuesByPath, $"{path}.{DisplayText.EscapeAndShorten(entry.Key.Text)}", entry.Value);
                }

                break;
            case YamlSequence { Items.Count: > 0 } sequence:
                for (var i = 0; i < sequence.Items.Count; i++)
                {
                    AddLeafFields(valuesByPath, $"{path}[{i}]", sequence.Items[i]);
                }

                break;
            case YamlScalar scalar:
                valuesByPath[path] = DisplayText.EscapeInvisible(scalar.Text);
                break;
            case YamlMapping:
                valuesByPath[path] = "{}";
                break;
            case YamlSequence:
                valuesByPath[path] = "[]";
                break;
            default:
                break;
        }
    }
}
