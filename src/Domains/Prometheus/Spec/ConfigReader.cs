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

    /// <summary>Parses only one section of a rendered configuration, because the scrape jobs can take a megabyte.</summary>
    public static ConfigMapping? ReadSection(string text, string name)
    {
        var sectionMatch = SectionRegex().Matches(text).FirstOrDefault(match => match.Groups[1].Value == name);
        if (sectionMatch is null)
        {
            return null;
        }

        var root = Read(sectionMatch.Value) as ConfigMapping;
        return root?[name] as ConfigMapping;
    }

    /// <summary>Returns the settings of each remote write queue as text. Prometheus replaces a queue whose settings change.</summary>
    public static IEnumerable<string> SplitWriteQueues(string text)
    {
        var externalLabels = ExternalLabelsRegex().Match(text).Value;
        return RemoteWriteRegex().Match(text).Groups[1].Captures.Select(queue => queue.Value + externalLabels);
    }

    public static IEnumerable<ConfigMapping> ReadWriteQueues(string text) =>
        RemoteWriteRegex().Match(text) is { Success: true } section ? ListItems(Read($"{section.Value}\n"), "remote_write") : [];

    /// <summary>Returns the text of each scrape job of a rendered configuration.</summary>
    public static IEnumerable<string> SplitJobs(string text) => JobRegex().Matches(text).Select(match => match.Value);

    public static string RemoveJobs(string text) => JobRegex().Replace(text, "");

    /// <summary>
    /// Parses a rendered configuration without the scrape jobs whose text is of no interest. Parsing thousands takes seconds.
    /// </summary>
    public static ConfigNode? ReadWithoutJobs(string text, Func<string, bool> isSkipped) =>
        Read(JobRegex().Replace(text, job => isSkipped(job.Value) ? "" : job.Value));

    public static IEnumerable<ConfigMapping> ListItems(ConfigNode? parent, string key) =>
        ((parent as ConfigMapping)?[key] as ConfigSequence ?? []).OfType<ConfigMapping>();

    /// <summary>Returns null for a missing value and for YAML's null.</summary>
    public static string? GetText(ConfigNode? node)
    {
        if (node is not ConfigScalar scalar)
        {
            return null;
        }

        var isYamlNull = scalar is { IsText: false, Text: "" or "null" or "~" };
        return isYamlNull ? null : scalar.Text;
    }

    public static TimeSpan? GetDuration(ConfigNode? node) => PrometheusDuration.TryParse(GetText(node), out var duration) ? duration : null;

    [GeneratedRegex(@"^(storage|global|alerting):.*(?:\n .*)*", RegexOptions.Multiline)]
    private static partial Regex SectionRegex();

    [GeneratedRegex(@"^remote_write:(\n- .*(?:\n .*)*)*", RegexOptions.Multiline)]
    private static partial Regex RemoteWriteRegex();

    [GeneratedRegex(@"^  external_labels:(?:\n    .*)*", RegexOptions.Multiline)]
    private static partial Regex ExternalLabelsRegex();

    [GeneratedRegex(@"^- job_name: .*\n(?>(?: .*\n|\n)*)", RegexOptions.Multiline)]
    private static partial Regex JobRegex();
}
