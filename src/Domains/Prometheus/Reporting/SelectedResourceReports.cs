using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Prometheus.Reporting;

/// <summary>Reports the state of each monitor and rule, so that authors can see whether Prometheus has loaded their resources.</summary>
internal static partial class SelectedResourceReports
{
    private const int ShownDigits = 8;

    public static IEnumerable<SelectedResourceReport> Report(PrometheusDesired desired, PrometheusLive live)
    {
        var atWork = live.Confirmed;
        var files = live.Rendered.Files;
        var isAllAtWork = atWork is not null && atWork.Digest == files?.Digest;
        var isFallbackAtWork = atWork is not null && atWork.Digest == live.Rendered.Fallback?.Digest;
        var before = atWork is null || isAllAtWork ? null : TextsOf(atWork);
        var after = before is null || files is null ? null : TextsOf(files);
        foreach (var item in live.Rendered.Selection)
        {
            var isThere =
                isAllAtWork || (TextOf(before, item) is { Length: > 0 } text && (isFallbackAtWork || text == TextOf(after, item)));
            yield return new(item.Name, item.Place, item is { IsIn: true, Fault: null } && isThere, DescribeState(desired, item, isThere));
        }
    }

    private static string DescribeState(PrometheusDesired desired, SelectedObject item, bool isLoaded)
    {
        if (!item.IsIn)
        {
            return $"{(item.Fault is null ? "not selected" : "skipped")}: {item.Reason}";
        }

        if (item.Fault is not null)
        {
            return item.Reason;
        }

        if (!isLoaded)
        {
            return "not loaded yet";
        }

        return desired.PartCommits.GetValueOrDefault(PathOf(item.Place)) is { } commit
            ? $"active since {commit[..Math.Min(ShownDigits, commit.Length)]}"
            : "active";
    }

    /// <summary>Removes the line number from a <c>path:line</c> location.</summary>
    private static string PathOf(string place) => place[..Math.Max(0, place.LastIndexOf(':'))];

    /// <summary>
    /// Returns the rendered text of a monitor or rule. A rule file gets a different name if its normal name collides with another file, so
    /// the lookup tries both names (see <see cref="RuleFile.NamesOf"/>).
    /// </summary>
    private static string? TextOf(Dictionary<string, string>? texts, SelectedObject item) =>
        item.Name.Split(' ', '/') is [var kind, var space, var name] && kind == MonitoringKind.PrometheusRule.Name
            ? texts?.GetValueOrDefault($"{space}-{name}.yaml") + texts?.GetValueOrDefault($"{space}_{name}.yaml")
            : texts?.GetValueOrDefault(item.Name);

    /// <summary>Returns the rendered jobs keyed by monitor, and the rule files keyed by file name.</summary>
    private static Dictionary<string, string> TextsOf(PrometheusFiles files)
    {
        var texts = files
            .Rules.SelectMany(map => map.Files)
            .Where(file => file.Key != RuleFile.MarkerFile)
            .ToDictionary(StringComparer.Ordinal);
        var withJobs = files.Jobs.Select(jobs => jobs.Text).Prepend(files.Shards[0].Text);
        foreach (var job in withJobs.SelectMany(text => Job().Split(text).Skip(1)))
        {
            if (RenderingWithValues.MonitorOf(job[..Math.Max(0, job.IndexOf('\n', StringComparison.Ordinal))]) is { } monitor)
            {
                texts[monitor] = texts.GetValueOrDefault(monitor) + End().Split(job)[0].TrimEnd('\n');
            }
        }

        return texts;
    }

    /// <summary>Matches the start of the top-level section that follows the last job.</summary>
    [GeneratedRegex("\n(?=[a-z])", RegexOptions.CultureInvariant)]
    private static partial Regex End();

    [GeneratedRegex("^- job_name: ", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex Job();
}
