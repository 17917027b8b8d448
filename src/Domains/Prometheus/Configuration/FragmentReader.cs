namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>Parses the configuration fragments that users store in Secrets in the native Prometheus format.</summary>
internal static class FragmentReader
{
    /// <param name="field">
    /// The manifest field that refers to the fragment. Error messages name this field and do not quote the fragment, because the fragment
    /// may contain passwords.
    /// </param>
    public static IEnumerable<ConfigMapping> ReadMappings(RenderingContext context, string field, string? fragmentYaml)
    {
        if (string.IsNullOrWhiteSpace(fragmentYaml))
        {
            return [];
        }

        try
        {
            return ConfigParser.Parse(fragmentYaml) switch
            {
                null => [],
                ConfigSequence list when list.All(element => element is ConfigMapping) => [.. list.Cast<ConfigMapping>()],
                ConfigScalar { IsText: false, Text: "" or "~" or "null" } => [],
                _ => RejectFragment(context, field, "must be a list of mappings"),
            };
        }
        catch (InvalidDataException exception)
        {
            return RejectFragment(context, field, exception.Message);
        }
    }

    public static string DescribeSecret(RenderingInput input, string field) =>
        $"Secret {input.Namespace}/{input.Spec[field]["name"].Text}, key {input.Spec[field]["key"].Text}";

    private static ConfigMapping[] RejectFragment(RenderingContext context, string field, string message)
    {
        var source = context.Spec[field].Exists ? DescribeSecret(context.Input, field) : field;
        context.AddError($"{source} {message}");
        return [];
    }
}
