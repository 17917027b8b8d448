using DiffPlex.Renderer;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Computes a text diff for each job, section and rule file of two configurations. Values from Secrets are already masked in the input.
/// This class also masks all sensitive fields, because a user may have written a credential directly into a manifest.
/// </summary>
internal static class ConfigurationDiff
{
    private const string Jobs = "scrape_configs";
    private const string JobName = "job_name";
    private const int ContextLines = 3;

    /// <summary>Returns the diffs. If either configuration text is unavailable, only the rule files are compared.</summary>
    public static ImmutableArray<TextDiff> ComputeDiffs(PrometheusFiles previous, PrometheusFiles desired) =>
        [
            .. previous.RedactedText != desired.RedactedText
            && RenderSections(previous, except: desired) is { } before
            && RenderSections(desired, except: previous) is { } after
                ? ComputeDiffs(before, after)
                : [],
            .. ComputeDiffs(RenderRuleFiles(previous, except: desired), RenderRuleFiles(desired, except: previous)),
        ];

    private static ImmutableArray<TextDiff> ComputeDiffs(
        OrderedDictionary<string, string> before,
        OrderedDictionary<string, string> after
    ) =>
        [
            .. after
                .Keys.Concat(before.Keys)
                .Distinct()
                .Select(title => (Title: title, Before: before.GetValueOrDefault(title, ""), After: after.GetValueOrDefault(title, "")))
                .Where(section => section.Before != section.After)
                .Select(section => new TextDiff(section.Title, ComputeDiffLines(section.Before, section.After))),
        ];

    /// <summary>
    /// Returns the text of each rule file, keyed by title. promtool has already validated the files, so they are expected to parse.
    /// </summary>
    private static OrderedDictionary<string, string> RenderRuleFiles(PrometheusFiles files, PrometheusFiles except) =>
        new(
            ConfigurationChanges
                .GetRuleFiles(files)
                .Except(ConfigurationChanges.GetRuleFiles(except))
                .Select(file =>
                    KeyValuePair.Create($"rules {file.Key}", ConfigReader.Read(file.Value) is ConfigMapping rules ? WriteMasked(rules) : "")
                )
        );

    /// <summary>
    /// Returns the text of each job and of each other section, keyed by title. Returns null if the configuration is unavailable or invalid.
    /// </summary>
    private static OrderedDictionary<string, string>? RenderSections(PrometheusFiles files, PrometheusFiles except)
    {
        var unchangedJobs = ConfigReader.SplitJobs(except.RedactedText ?? "").ToHashSet();
        if (
            files.RedactedText is null
            || ConfigReader.ReadWithoutJobs(files.RedactedText, unchangedJobs.Contains) is not ConfigMapping configuration
        )
        {
            return null;
        }

        var sections = new OrderedDictionary<string, string>();
        foreach (var (key, value) in configuration)
        {
            if (key == Jobs)
            {
                foreach (var job in ConfigReader.ListItems(configuration, Jobs))
                {
                    sections[$"job {(job[JobName] as ConfigScalar)?.Text}"] = WriteMasked(job);
                }
            }
            else
            {
                sections[key] = WriteMasked(new ConfigMapping { { key, value } });
            }
        }

        return sections;
    }

    private static string WriteMasked(ConfigMapping section) => ConfigWriter.Write((ConfigMapping)ConfigurationSecrets.Mask(section));

    private static ImmutableArray<string> ComputeDiffLines(string previous, string desired) =>
        (previous, desired) switch
        {
            ("", _) => [.. SplitLines(desired).Select(line => "+" + line)],
            (_, "") => [.. SplitLines(previous).Select(line => "-" + line)],

            // Skip the two header lines of the diff, which would contain file names.
            _ =>
            [
                .. SplitLines(UnidiffRenderer.GenerateUnidiff(previous, desired, contextLines: ContextLines))
                    .Skip(2)
                    .Where(line => line.Length > 0),
            ],
        };

    private static string[] SplitLines(string text) => text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n');
}
