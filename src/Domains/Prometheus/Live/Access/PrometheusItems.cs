using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>Identifies scrape jobs and rule groups in a form that is the same for prometheus-operator and this operator.</summary>
internal static partial class PrometheusItems
{
    /// <summary>Lists the jobs and rule groups that a process reports. A group without rules is omitted.</summary>
    /// <param name="configuration">The YAML from <c>/api/v1/status/config</c>.</param>
    /// <param name="groups">The rule groups from <c>/api/v1/rules</c>.</param>
    public static ImmutableArray<ConfiguredItem> Read(string configuration, IEnumerable<JsonElement> groups) =>
        [.. ReadJobs(configuration), .. groups.Select(ReadGroup).Where(group => !group.Rules.IsEmpty)];

    private static ConfiguredItem ReadGroup(JsonElement group)
    {
        var ruleNames = group.GetProperty("rules").EnumerateArray().Select(rule => ReadText(rule, "name"));
        return CreateGroup(ReadText(group, "file"), ReadText(group, "name"), ruleNames);
    }

    /// <summary>Early releases of prometheus-operator spell the prefix of a ScrapeConfig's job in lowercase.</summary>
    public static IEnumerable<ConfiguredItem> ReadJobs(string configuration) =>
        from name in ConfiguredItem.ReadNames(configuration, "scrape_configs", "job_name")
        select new ConfiguredItem(ConfiguredKind.Job, LowercasePrefixRegex().Replace(name, "scrapeConfig/"));

    /// <summary>
    /// prometheus-operator names a rule file <c>NAMESPACE-NAME-UID.yaml</c>. This operator omits the UID, and separates the namespace with
    /// an underscore if two files would have the same name.
    /// </summary>
    public static ConfiguredItem CreateGroup(string file, string name, IEnumerable<string> rules) =>
        new(ConfiguredKind.RuleGroup, name)
        {
            Source = FileSuffixRegex().Replace(file[(file.LastIndexOf('/') + 1)..], "").Replace('_', '-'),
            Rules = [.. rules],
        };

    private static string ReadText(JsonElement item, string field) =>
        item.TryGetProperty(field, out var value) ? value.GetString() ?? "" : "";

    [GeneratedRegex("^scrapeconfig/")]
    private static partial Regex LowercasePrefixRegex();

    [GeneratedRegex(@"(?:-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})?\.yaml\z")]
    private static partial Regex FileSuffixRegex();
}
