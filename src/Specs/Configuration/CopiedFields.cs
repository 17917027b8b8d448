using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Specs.Configuration;

/// <summary>
/// Copies manifest fields into a Prometheus or Alertmanager configuration, where the same settings have different key names.
/// </summary>
public static class CopiedFields
{
    /// <summary>Copies a value. Mappings are sorted by key, because the order of map keys in a manifest is not significant.</summary>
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

    public static void Copy(this ConfigMapping target, string key, SpecNode value)
    {
        if (value.Exists)
        {
            target.Add(key, Copy(value));
        }
    }

    public static void CopyNonEmpty(this ConfigMapping target, string key, SpecNode value)
    {
        if (HasNonEmptyValue(value))
        {
            target.Add(key, Copy(value));
        }
    }

    public static void CopyAsLowercase(this ConfigMapping target, string key, SpecNode value)
    {
        if (value.Text is { } text)
        {
            target.Add(key, ToLower(text));
        }
    }

    /// <summary>Returns false for an absent value, an empty string, zero, false, and an empty list or map.</summary>
    public static bool HasNonEmptyValue(SpecNode value)
    {
        if (value.IsMapping || value.IsList)
        {
            return value.Count > 0;
        }

        var isEmptyScalar = value.Text is "" || value.WholeNumber is 0 || value.Boolean is false;
        return value.Exists && !isEmptyScalar;
    }

#pragma warning disable CA1308 // Configuration files use lowercase values.
    public static string ToLower(string text) => text.ToLowerInvariant();
#pragma warning restore CA1308
}
