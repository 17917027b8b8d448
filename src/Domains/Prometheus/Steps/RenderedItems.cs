using System.Runtime.CompilerServices;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>Lists the scrape jobs and rule groups in rendered files.</summary>
internal static class RenderedItems
{
    /// <summary>A plan compares the same files once for each of its steps, and the files can be many megabytes in size.</summary>
    private static readonly ConditionalWeakTable<PrometheusFiles, StrongBox<ImmutableArray<ConfiguredItem>>> Cache = [];

    public static ImmutableArray<ConfiguredItem> ListJobsAndRuleGroups(PrometheusFiles files) =>
        Cache.GetValue(files, uncachedFiles => new([.. ListJobs(uncachedFiles), .. ListGroups(uncachedFiles)])).Value;

    private static IEnumerable<ConfiguredItem> ListJobs(PrometheusFiles files) => files.ListJobTexts().SelectMany(PrometheusItems.ReadJobs);

    private static IEnumerable<ConfiguredItem> ListGroups(PrometheusFiles files)
    {
        foreach (var (fileName, content) in files.Rules.SelectMany(ruleMap => ruleMap.Files))
        {
            foreach (var ruleGroup in ListMappings(ConfigReader.Read(content), "groups"))
            {
                var ruleNames = ListMappings(ruleGroup, "rules").Select(rule => GetText(rule["alert"]) + GetText(rule["record"]));
                yield return PrometheusItems.CreateGroup(fileName, GetText(ruleGroup["name"]), ruleNames);
            }
        }
    }

    private static IEnumerable<ConfigMapping> ListMappings(ConfigNode? parent, string key) =>
        (parent as ConfigMapping)?[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];

    private static string GetText(ConfigNode? node) => (node as ConfigScalar)?.Text ?? "";
}
