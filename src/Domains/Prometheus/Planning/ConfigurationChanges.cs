using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Lists the names of the jobs and rule files that differ between two configurations. The changed values are not listed, because they may
/// be sensitive.
/// </summary>
public static partial class ConfigurationChanges
{
    public static ImmutableArray<string> ListChanges(PrometheusFiles previous, PrometheusFiles desired)
    {
        var jobsBefore = ListJobNames(previous, except: desired);
        var jobsAfter = ListJobNames(desired, except: previous);
        var rulesBefore = GetRuleFilesWithoutMarkers(previous);
        var rulesAfter = GetRuleFilesWithoutMarkers(desired);
        var changedRules = rulesAfter.Where(file => rulesBefore.TryGetValue(file.Key, out var text) && text != file.Value);
        var hasChangedSettings = previous.Shards[0].Digest != desired.Shards[0].Digest && jobsBefore.SetEquals(jobsAfter);
        List<string> changes =
        [
            .. jobsAfter.Except(jobsBefore).Order(StringComparer.Ordinal).Select(job => $"job added: {job}"),
            .. jobsBefore.Except(jobsAfter).Order(StringComparer.Ordinal).Select(job => $"job removed: {job}"),
            .. rulesAfter.Keys.Except(rulesBefore.Keys).Order(StringComparer.Ordinal).Select(file => $"rules added: {file}"),
            .. rulesBefore.Keys.Except(rulesAfter.Keys).Order(StringComparer.Ordinal).Select(file => $"rules removed: {file}"),
            .. changedRules.Select(file => $"rules changed: {file.Key}"),
        ];
        if (previous.Shards.Length != desired.Shards.Length)
        {
            changes.Add($"shards {previous.Shards.Length} -> {desired.Shards.Length}");
        }

        if (hasChangedSettings)
        {
            changes.Add("job settings or global settings changed");
        }

        return [.. changes];
    }

    private static HashSet<string> ListJobNames(PrometheusFiles files, PrometheusFiles except) =>
        [
            .. files
                .ListJobTexts(except)
                .SelectMany(text => JobNameRegex().Matches(text))
                .Select(match => match.Groups[1].Value)
                .Where(job => !job.StartsWith(PrometheusMarkers.JobPrefix, StringComparison.Ordinal)),
        ];

    /// <summary>Returns the content of each rule file, keyed by file name. Marker files are excluded.</summary>
    internal static SortedDictionary<string, string> GetRuleFilesWithoutMarkers(PrometheusFiles files)
    {
        var ruleFiles = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var allFiles = files.Rules.SelectMany(map => map.Files);
        foreach (var (name, text) in allFiles.Where(file => !file.Value.Contains(PrometheusMarkers.RuleLabel, StringComparison.Ordinal)))
        {
            ruleFiles[name] = text;
        }

        return ruleFiles;
    }

    [GeneratedRegex("^- job_name: (.+)$", RegexOptions.Multiline)]
    private static partial Regex JobNameRegex();
}
