using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>Parses the configuration fragments that users store in Secrets in the native Prometheus format.</summary>
internal static partial class ConfigReader
{
    /// <param name="field">
    /// The manifest field that refers to the fragment. Error messages name this field and do not quote the fragment, because the fragment
    /// may contain passwords.
    /// </param>
    public static IEnumerable<ConfigMapping> ReadMappings(RenderingContext context, string field, string? text)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            return [];
        }

        try
        {
            return ConfigParser.Parse(text) switch
            {
                null => [],
                ConfigSequence list when list.All(item => item is ConfigMapping) => [.. list.Cast<ConfigMapping>()],
                ConfigScalar { IsText: false, Text: "" or "~" or "null" } => [],
                _ => RejectFragment(context, $"{field} must be a list of mappings"),
            };
        }
        catch (InvalidDataException exception)
        {
            return RejectFragment(context, $"{field} {exception.Message}");
        }
    }

    /// <summary>Parses a complete configuration. Returns null if the text is invalid.</summary>
    public static ConfigNode? Read(string text)
    {
        try
        {
            return ConfigParser.Parse(text);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Parses only the storage section of a rendered configuration, because the scrape jobs can take a megabyte.</summary>
    public static ConfigMapping? ReadStorage(string text)
    {
        var section = StorageRegex().Match(text);
        return section.Success && Read(section.Value) is ConfigMapping root ? root["storage"] as ConfigMapping : null;
    }

    private static ConfigMapping[] RejectFragment(RenderingContext context, string message)
    {
        context.Refuse(message);
        return [];
    }

    [GeneratedRegex(@"^storage:(?:\n .*)+", RegexOptions.Multiline)]
    private static partial Regex StorageRegex();
}
