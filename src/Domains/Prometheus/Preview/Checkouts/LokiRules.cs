using GitOpsOperator.Preview.Checkouts;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Recognizes the rules of Loki, which have the format of Prometheus. Alloy also loads them from PrometheusRules.</summary>
internal static partial class LokiRules
{
    public const string SkipReason = "these are Loki rules, which Prometheus cannot replay";

    public static bool IsLogQuery(string expression) => FindLogSelectors(expression).Count > 0;

    /// <summary>A manifest that had only PromQL stays, because a log query would make Prometheus reject it.</summary>
    public static void RemoveAndReport(List<RuleFileText> before, List<RuleFileText> after, CheckoutReport report)
    {
        var firstVersions = before.Concat(after).Where(file => file.Resource is not null).DistinctBy(file => file.Resource);
        foreach (var file in firstVersions.Where(HasLogPipeline).ToList())
        {
            bool IsVersion(RuleFileText other) => other.Resource == file.Resource;
            if (before.Find(IsVersion)?.Text != after.Find(IsVersion)?.Text)
            {
                report.NotPreviewed.Add((RuleValidation.LocateStart(file).Path, $"{file.Resource} changes, but {SkipReason}"));
                report.HasUnreadRules = true;
            }

            before.RemoveAll(IsVersion);
            after.RemoveAll(IsVersion);
        }
    }

    /// <summary>A range without a pipeline is also valid PromQL.</summary>
    private static bool HasLogPipeline(RuleFileText file) =>
        ListItems(Read(file.Text), "groups")
            .SelectMany(group => ListItems(group, "rules"))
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
