using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Specs.Configuration;

/// <summary>Puts fields of a document into a configuration, under another name.</summary>
public static class CopiedFields
{
    /// <summary>As written: mappings by their keys, since what stands there is a map and no struct.</summary>
    public static ConfigNode Copy(SpecNode value)
    {
        if (value.IsMapping)
        {
            var mapping = new ConfigMapping();
            foreach (var (key, item) in value.SortedFields)
            {
                mapping.Add(key, Copy(item));
            }

            return mapping;
        }

        return value.IsList ? new ConfigSequence(value.Items.Select(Copy)) : new ConfigScalar(value.ScalarText ?? "null", value.IsText);
    }

    /// <summary>Copies the value if it is present.</summary>
    public static void Copy(this ConfigMapping target, string key, SpecNode value)
    {
        if (value.Exists)
        {
            target.Add(key, Copy(value));
        }
    }

    /// <summary>Copies the value unless it is empty.</summary>
    public static void CopyNonEmpty(this ConfigMapping target, string key, SpecNode value)
    {
        if (HasNonEmptyValue(value))
        {
            target.Add(key, Copy(value));
        }
    }

    public static void CopyLower(this ConfigMapping target, string key, SpecNode value)
    {
        if (value.Text is { } text)
        {
            target.Add(key, Lower(text));
        }
    }

    /// <summary>Text, numbers, lists and maps: an empty text, zero and an empty list are as good as absent.</summary>
    public static bool HasNonEmptyValue(SpecNode value) =>
        value.Exists
        && (value.IsMapping || value.IsList ? value.Count > 0 : value.Text != "" && value.WholeNumber != 0 && value.Boolean != false);

#pragma warning disable CA1308 // The words of configurations are in lower case.
    public static string Lower(string text) => text.ToLowerInvariant();
#pragma warning restore CA1308
}
