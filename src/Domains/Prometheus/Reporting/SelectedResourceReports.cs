using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Prometheus.Reporting;

/// <summary>Reports the state of each monitor and rule, so that authors can see whether Prometheus has loaded their resources.</summary>
internal static partial class SelectedResourceReports
{
    private const int ShortCommitLength = 8;

    public static IEnumerable<SelectedResourceReport> CreateReports(PrometheusDesired desired, PrometheusLive live)
    {
        var activeFiles = live.Confirmed;
        var files = live.Rendered.Files;
        var isAllActive = activeFiles is not null && activeFiles.Digest == files?.Digest;
        var isFallbackActive = activeFiles is not null && activeFiles.Digest == live.Rendered.Fallback?.Digest;
        var isChanging = activeFiles is not null && !isAllActive;
        var activeTexts = isChanging ? IndexTexts(activeFiles!, except: isFallbackActive ? null : files) : null;
        var desiredTexts = isChanging && files is not null ? IndexTexts(files, except: activeFiles) : null;
        foreach (var item in live.Rendered.Selection)
        {
            var isLoaded = isAllActive || HasCurrentText(item);
            var isActive = isLoaded && item is { IsIncluded: true, Error: null };
            yield return new(item.Name, item.Location, isActive, DescribeState(desired, item, isLoaded));
        }

        bool HasCurrentText(SelectedObject item)
        {
            if (FindText(activeTexts, item) is { Length: > 0 } text)
            {
                return isFallbackActive || text == FindText(desiredTexts, item);
            }

            // A monitor in an unchanged job file is in neither index.
            var isInNeitherIndex = desiredTexts is not null && !isFallbackActive && FindText(desiredTexts, item) is null;
            return isInNeitherIndex && activeFiles?.Sources?.ContainsKey(item.Name) != false;
        }
    }

    private static string DescribeState(PrometheusDesired desired, SelectedObject item, bool isLoaded)
    {
        if (!item.IsIncluded)
        {
            return $"{(item.Error is null ? "not selected" : "skipped")}: {item.Reason}";
        }

        if (item.Error is not null)
        {
            return item.Reason;
        }

        if (!isLoaded)
        {
            return "not loaded yet";
        }

        return desired.ResourceCommits.GetValueOrDefault(GetPath(item.Location)) is { } commit
            ? $"active since {commit[..Math.Min(ShortCommitLength, commit.Length)]}"
            : "active";
    }

    /// <summary>Removes the line number from a <c>path:line</c> location.</summary>
    private static string GetPath(string location) => location[..Math.Max(0, location.LastIndexOf(':'))];

    /// <summary>
    /// Returns the rendered text of a monitor or rule. A rule file gets a different name if its normal name collides with another file, so
    /// the lookup tries both names (see <see cref="RuleFile.AssignFileNames"/>).
    /// </summary>
    private static string? FindText(Dictionary<string, string>? texts, SelectedObject item) =>
        item.Name.Split(' ', '/') is [var kind, var namespaceName, var name] && kind == MonitoringKind.PrometheusRule.Name
            ? texts?.GetValueOrDefault($"{namespaceName}-{name}.yaml") + texts?.GetValueOrDefault($"{namespaceName}_{name}.yaml")
            : texts?.GetValueOrDefault(item.Name);

    /// <summary>Returns the rendered jobs keyed by monitor, and the rule files keyed by file name.</summary>
    private static Dictionary<string, string> IndexTexts(PrometheusFiles files, PrometheusFiles? except)
    {
        var texts = files
            .Rules.SelectMany(map => map.Files)
            .Where(file => file.Key != RuleFile.MarkerFile)
            .ToDictionary(StringComparer.Ordinal);
        foreach (var job in files.ListJobTexts(except).SelectMany(text => JobStart().Split(text).Skip(1)))
        {
            var jobName = job[..Math.Max(0, job.IndexOf('\n', StringComparison.Ordinal))];
            if (RenderingWithValues.FindMonitor(jobName) is { } monitor)
            {
                texts[monitor] = texts.GetValueOrDefault(monitor) + NextSection().Split(job)[0].TrimEnd('\n');
            }
        }

        return texts;
    }

    /// <summary>Matches the start of the top-level section that follows the last job.</summary>
    [GeneratedRegex("\n(?=[a-z])", RegexOptions.CultureInvariant)]
    private static partial Regex NextSection();

    [GeneratedRegex("^- job_name: ", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex JobStart();
}
