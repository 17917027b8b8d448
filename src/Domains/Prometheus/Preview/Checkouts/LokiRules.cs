using GitOpsOperator.Specs.Checkouts;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Recognizes the rules of Loki, which have the format of Prometheus. Alloy also loads them from PrometheusRules.</summary>
internal static partial class LokiRules
{
    public const string SkipReason = "these are Loki rules, which Prometheus cannot replay";

    public static bool IsLogQuery(string expression) => FindLogSelectors(expression).Count > 0;

    /// <summary>A manifest that had only PromQL is not listed, because a log query would make Prometheus reject it.</summary>
    public static (HashSet<ClusterKey?> Manifests, CheckoutReport Report) Find(List<RuleFileText> before, List<RuleFileText> after)
    {
        var firstVersions = before.Concat(after).Where(file => file.Resource is not null).DistinctBy(file => file.Resource);
        var files = firstVersions.Where(HasLogPipeline).ToList();
        var reports =
            from file in files
            where before.Find(item => item.Resource == file.Resource)?.Text != after.Find(item => item.Resource == file.Resource)?.Text
            let report = CheckoutReport.Skip(file.Start.Path, $"{file.Resource} changes, but {SkipReason}")
            select report with
            {
                HasUnreadRules = true,
            };
        return ([.. files.Select(file => file.Resource)], CheckoutReport.Sum(reports));
    }

    /// <summary>A range without a pipeline is also valid PromQL.</summary>
    private static bool HasLogPipeline(RuleFileText file) =>
        file
            .Groups.SelectMany(group => ListItems(group, "rules"))
            .SelectMany(rule => FindLogSelectors(GetText(rule["expr"]) ?? ""))
            .Any(match => !match.Value.EndsWith('['));

    private static MatchCollection FindLogSelectors(string expression) =>
        LogQueryRegex().Matches(StringRegex().Replace(expression, "\"\""));

    /// <summary>Matches a log pipeline or a range after a selector that has no metric name.</summary>
    [GeneratedRegex("""\(\s*\{(?![^}]*__name__)\s*\w[^}]*\}\s*(?:\||![=~]\s*"|\[)""")]
    private static partial Regex LogQueryRegex();

    [GeneratedRegex("""(?s)"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|#[^\n]*""")]
    private static partial Regex StringRegex();
}
