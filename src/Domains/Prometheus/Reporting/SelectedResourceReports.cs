using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Monitoring.Reporting;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Prometheus.Reporting;

/// <summary>Reports the state of each monitor and rule, so that authors can see whether Prometheus has loaded their resources.</summary>
internal static partial class SelectedResourceReports
{
    public static IEnumerable<SelectedResourceReport> CreateReports(PrometheusDesired desired, PrometheusLive live)
    {
        var isResourceLoaded = CreateLoadedPredicate(live);
        return live.Rendered.Selection.Select(resource => ResourceState.CreateReport(desired, resource, isResourceLoaded(resource)));
    }

    private static Func<SelectedObject, bool> CreateLoadedPredicate(PrometheusLive live)
    {
        if (live.Confirmed is not { } activeFiles)
        {
            return _ => false;
        }

        var desiredFiles = live.Rendered.Files;
        if (activeFiles.Digest == desiredFiles?.Digest)
        {
            return _ => true;
        }

        var isFallbackActive = activeFiles.Digest == live.Rendered.Fallback?.Digest;
        if (isFallbackActive)
        {
            var fallbackTexts = IndexRenderedTexts(activeFiles, excludedJobFiles: null);
            return resource => FindRenderedText(fallbackTexts, resource) is { Length: > 0 };
        }

        var activeTexts = IndexRenderedTexts(activeFiles, excludedJobFiles: desiredFiles);
        var desiredTexts = desiredFiles is null ? null : IndexRenderedTexts(desiredFiles, excludedJobFiles: activeFiles);
        return resource => IsDesiredTextActive(resource, activeFiles, activeTexts, desiredTexts);
    }

    private static bool IsDesiredTextActive(
        SelectedObject resource,
        PrometheusFiles activeFiles,
        Dictionary<string, string> activeTexts,
        Dictionary<string, string>? desiredTexts
    )
    {
        if (FindRenderedText(activeTexts, resource) is { Length: > 0 } activeText)
        {
            return activeText == FindRenderedText(desiredTexts, resource);
        }

        // A monitor in an unchanged job file is in neither index.
        var isInUnchangedJobFile = desiredTexts is not null && FindRenderedText(desiredTexts, resource) is null;
        var mayBeInActiveFiles = activeFiles.Sources is null || activeFiles.Sources.ContainsKey(resource.Name);
        return isInUnchangedJobFile && mayBeInActiveFiles;
    }

    /// <summary>
    /// Returns the rendered text of a monitor or rule. A rule file gets a different name if its normal name collides with another file, so
    /// the lookup tries both names (see <see cref="RuleFile.AssignFileNames"/>).
    /// </summary>
    private static string? FindRenderedText(Dictionary<string, string>? textsByName, SelectedObject resource)
    {
        if (resource.Name.Split(' ', '/') is [var kind, var namespaceName, var name] && kind == MonitoringKind.PrometheusRule.Name)
        {
            var textUnderNormalName = textsByName?.GetValueOrDefault($"{namespaceName}-{name}.yaml");
            var textUnderCollisionName = textsByName?.GetValueOrDefault($"{namespaceName}_{name}.yaml");
            return string.Concat(textUnderNormalName, textUnderCollisionName);
        }

        return textsByName?.GetValueOrDefault(resource.Name);
    }

    /// <summary>Returns the rendered jobs keyed by monitor, and the rule files keyed by file name.</summary>
    private static Dictionary<string, string> IndexRenderedTexts(PrometheusFiles files, PrometheusFiles? excludedJobFiles)
    {
        var textsByName = files
            .Rules.SelectMany(map => map.Files)
            .Where(file => file.Key != RuleFile.MarkerFile)
            .ToDictionary(StringComparer.Ordinal);
        foreach (var job in files.ListJobTexts(excludedJobFiles).SelectMany(text => JobStartRegex().Split(text).Skip(1)))
        {
            var jobName = job[..Math.Max(0, job.IndexOf('\n', StringComparison.Ordinal))];
            if (RenderingWithValues.FindMonitorName(jobName) is { } monitor)
            {
                var jobWithoutLaterSections = NextSectionRegex().Split(job)[0].TrimEnd('\n');
                textsByName[monitor] = textsByName.GetValueOrDefault(monitor) + jobWithoutLaterSections;
            }
        }

        return textsByName;
    }

    /// <summary>Matches the start of the top-level section that follows the last job.</summary>
    [GeneratedRegex("\n(?=[a-z])", RegexOptions.CultureInvariant)]
    private static partial Regex NextSectionRegex();

    [GeneratedRegex("^- job_name: ", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex JobStartRegex();
}
