using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Steps;

internal static class RenderedItems
{
    /// <summary>A plan compares the same files once for each of its steps, and the files can be many megabytes in size.</summary>
    private static readonly ConditionalWeakTable<PrometheusFiles, StrongBox<ImmutableArray<ConfiguredItem>>> Cache = [];

    public static ImmutableArray<ConfiguredItem> List(PrometheusFiles files) =>
        Cache.GetValue(files, key => new([.. ListJobs(key), .. ListGroups(key)])).Value;

    private static IEnumerable<ConfiguredItem> ListJobs(PrometheusFiles files) => files.ListJobTexts().SelectMany(PrometheusItems.ReadJobs);

    private static IEnumerable<ConfiguredItem> ListGroups(PrometheusFiles files) =>
        from file in files.Rules.SelectMany(map => map.Files)
        from ruleGroup in ListMappings(ConfigReader.Read(file.Value), "groups")
        let rules = ListMappings(ruleGroup, "rules").Select(rule => GetText(rule["alert"]) + GetText(rule["record"]))
        select PrometheusItems.CreateGroup(file.Key, GetText(ruleGroup["name"]), rules);

    private static IEnumerable<ConfigMapping> ListMappings(ConfigNode? parent, string key) =>
        (parent as ConfigMapping)?[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];

    private static string GetText(ConfigNode? node) => (node as ConfigScalar)?.Text ?? "";
}
