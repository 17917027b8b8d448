using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Spec;

internal static partial class ConfigReader
{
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

    [GeneratedRegex(@"^storage:(?:\n .*)+", RegexOptions.Multiline)]
    private static partial Regex StorageRegex();
}
