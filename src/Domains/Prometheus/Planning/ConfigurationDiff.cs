using DiffPlex.Renderer;
using GitOpsOperator.Reconcile.Plans.Text;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Computes a text diff for each job, section and rule file of two configurations. Values from Secrets are already masked in the input.
/// This class also masks all sensitive fields, because a user may have written a credential directly into a manifest.
/// </summary>
internal static class ConfigurationDiff
{
    private const string JobsKey = "scrape_configs";
    private const string JobNameKey = "job_name";
    private const int ContextLines = 3;

    /// <summary>Returns the diffs. If either configuration text is unavailable, only the rule files are compared.</summary>
    public static ImmutableArray<TextDiff> ComputeDiffs(PrometheusFiles previous, PrometheusFiles desired)
    {
        var diffs = new List<TextDiff>();
        if (
            previous.RedactedText != desired.RedactedText
            && RenderSettingsAndChangedJobs(previous, comparedTo: desired) is { } oldSections
            && RenderSettingsAndChangedJobs(desired, comparedTo: previous) is { } newSections
        )
        {
            diffs.AddRange(DiffSections(oldSections, newSections));
        }

        var oldRuleFiles = RenderChangedRuleFiles(previous, comparedTo: desired);
        var newRuleFiles = RenderChangedRuleFiles(desired, comparedTo: previous);
        diffs.AddRange(DiffSections(oldRuleFiles, newRuleFiles));
        return [.. diffs];
    }

    private static IEnumerable<TextDiff> DiffSections(
        OrderedDictionary<string, string> oldTextByTitle,
        OrderedDictionary<string, string> newTextByTitle
    )
    {
        foreach (var title in newTextByTitle.Keys.Union(oldTextByTitle.Keys))
        {
            var oldText = oldTextByTitle.GetValueOrDefault(title, "");
            var newText = newTextByTitle.GetValueOrDefault(title, "");
            if (oldText != newText)
            {
                yield return new TextDiff(title, ComputeDiffLines(oldText, newText));
            }
        }
    }

    /// <summary>
    /// Returns the text of each rule file, keyed by title. promtool has already validated the files, so they are expected to parse.
    /// </summary>
    private static OrderedDictionary<string, string> RenderChangedRuleFiles(PrometheusFiles files, PrometheusFiles comparedTo)
    {
        var changedFiles = files.ListRuleFiles().Except(comparedTo.ListRuleFiles());
        var textByTitle = new OrderedDictionary<string, string>();
        foreach (var (fileName, content) in changedFiles)
        {
            var maskedText = ConfigReader.Read(content) is ConfigMapping rules ? WriteMasked(rules) : "";
            textByTitle.Add($"rules {fileName}", maskedText);
        }

        return textByTitle;
    }

    /// <summary>
    /// Returns the text of each job and of each other section, keyed by title. Returns null if the configuration is unavailable or invalid.
    /// </summary>
    private static OrderedDictionary<string, string>? RenderSettingsAndChangedJobs(PrometheusFiles files, PrometheusFiles comparedTo)
    {
        var unchangedJobs = ConfigReader.SplitJobs(comparedTo.RedactedText ?? "").ToHashSet();
        if (files.RedactedText is null)
        {
            return null;
        }

        if (ConfigReader.ReadWithoutJobs(files.RedactedText, unchangedJobs.Contains) is not ConfigMapping configuration)
        {
            return null;
        }

        var textByTitle = new OrderedDictionary<string, string>();
        foreach (var (key, section) in configuration)
        {
            if (key == JobsKey)
            {
                foreach (var job in ConfigReader.ListItems(configuration, JobsKey))
                {
                    textByTitle[$"job {(job[JobNameKey] as ConfigScalar)?.Text}"] = WriteMasked(job);
                }
            }
            else
            {
                textByTitle[key] = WriteMasked(new ConfigMapping { { key, section } });
            }
        }

        return textByTitle;
    }

    private static string WriteMasked(ConfigMapping section) => ConfigWriter.Write((ConfigMapping)ConfigurationSecrets.Mask(section));

    private static ImmutableArray<string> ComputeDiffLines(string oldText, string newText)
    {
        if (oldText.Length == 0)
        {
            return [.. SplitLines(newText).Select(line => "+" + line)];
        }

        if (newText.Length == 0)
        {
            return [.. SplitLines(oldText).Select(line => "-" + line)];
        }

        // The header lines of the diff would contain file names.
        const int HeaderLineCount = 2;
        var unifiedDiff = UnidiffRenderer.GenerateUnidiff(oldText, newText, contextLines: ContextLines);
        return [.. SplitLines(unifiedDiff).Skip(HeaderLineCount).Where(line => line.Length > 0)];
    }

    private static string[] SplitLines(string text) => text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n');
}
