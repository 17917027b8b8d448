using System.Text;
using System.Text.Json;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Renders drift reports for the status branch and the <c>diff</c> command. The output is deterministic. A cluster without drift entries
/// has no drift files.
/// </summary>
internal static class DriftFiles
{
    private const string KeepAdvice = "To keep the edits, set these fields in the manifest:";

    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static ImmutableSortedDictionary<string, string> Render(ClusterReport report, string basePath)
    {
        var noFiles = ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);
        return report.Drifts.IsEmpty
            ? noFiles
            : noFiles
                .Add(GetPath(basePath, "yaml"), StatusFiles.Yaml.Serialize(ToSerializable(report.Cluster, report.Drifts)))
                .Add(GetPath(basePath, "md"), RenderMarkdown(report.Cluster, report.Drifts));
    }

    /// <summary>Returns a cluster's row in the drift summary, or null if the cluster has no drift entries.</summary>
    public static string? RenderRow(ClusterReport report, string basePath)
    {
        if (report.Drifts.IsEmpty)
        {
            return null;
        }

        var clusterLink = $"[{MarkdownText.Escape(report.Cluster.ToString())}]({basePath}.md)";
        var openCount = report.Drifts.Count(drift => drift.IsOpen);
        var correctedCount = report.Drifts.Count(drift => drift.ResolvedAt is not null);
        var ignoredCount = report.Drifts.Count(drift => drift.Fact is { IsDrift: false, IsNotChecked: false });
        var notCheckedCount = report.Drifts.Count(drift => drift.Fact.IsNotChecked);
        return $"| {clusterLink} | {openCount} | {correctedCount} | {ignoredCount} | {notCheckedCount} |\n";
    }

    public static string GetPath(string basePath, string extension) => $"drift/{basePath}.{extension}";

    /// <summary>
    /// Returns a suffix for the subject of a status commit. The suffix describes the cluster's drift. Differences that result from a change
    /// in Git are not counted, because the cluster's summary already describes them.
    /// </summary>
    public static string FormatSubjectSuffix(ClusterReport report)
    {
        var openCount = report.Drifts.Count(drift => drift.IsOpen);
        if (openCount > 0)
        {
            return $", {Plural.Format(openCount, "difference")} from Git";
        }

        return report.Drifts.Any(drift => drift.ResolvedAt is not null) ? ", drift corrected" : "";
    }

    /// <param name="isConverged">Whether the operator has applied all changes from Git.</param>
    public static string RenderMarkdown(ClusterKey cluster, ImmutableArray<DriftEntry> drifts, bool isConverged = true)
    {
        var text = new StringBuilder($"# Drift in {MarkdownText.Escape(cluster.ToString())}\n\n");
        if (drifts.IsEmpty)
        {
            const string Pending = "No drift was found. Changes from the manifest may be pending.\n";
            return text.Append(isConverged ? "Live state matches the desired state.\n" : Pending).ToString();
        }

        text.Append("| field | class | Git | live | changed by | action |\n|---|---|---|---|---|---|\n");
        foreach (var drift in SortEntries(drifts))
        {
            var fact = drift.Fact;
            var valueCells = fact.IsNotChecked
                ? "| unknown |"
                : $"{FormatValue(fact.Git)} | {FormatValue(fact.Live)} | {MarkdownText.Escape(drift.ChangedBy)}";
            text.Append(
                $"| {MarkdownText.Escape(fact.Location)} | {FormatClass(fact)} "
                    + $"| {valueCells} | {MarkdownText.Escape(DescribeAction(drift))} |\n"
            );
        }

        if (DriftEntry.RenderLinesToKeep(drifts) is { } lines)
        {
            text.Append($"\n{KeepAdvice}\n\n```yaml\n{lines}```\n");
        }

        return text.ToString();
    }

    /// <param name="isConverged">Whether the operator has applied all changes from Git.</param>
    public static string RenderText(ClusterKey cluster, ImmutableArray<DriftEntry> drifts, bool isConverged = true)
    {
        var openCount = drifts.Count(drift => drift.IsOpen);
        var headline = openCount switch
        {
            0 when drifts.Any(drift => drift.Fact.IsNotChecked) => "drift is unknown, because some comparisons did not run",
            0 when isConverged => "matches the desired state",
            0 => "no drift found. Changes from the manifest may be pending",
            1 => "1 difference from the manifest",
            _ => $"{openCount} differences from the manifest",
        };
        var text = new StringBuilder($"{cluster}: {headline}\n");
        foreach (var driftEntry in SortEntries(drifts))
        {
            var fact = driftEntry.Fact;
            text.Append($"► {ToPrintable(fact.Location)} ({FormatClass(fact)})\n");
            if (!fact.IsNotChecked)
            {
                text.Append($"  - spec: {ToPrintable(fact.Git)}\n  + live: {ToPrintable(fact.Live)}\n")
                    .Append($"  changed by {ToPrintable(driftEntry.ChangedBy)}\n");
            }

            text.Append($"  {ToPrintable(DescribeAction(driftEntry))}\n");
        }

        if (DriftEntry.RenderLinesToKeep(drifts) is { } lines)
        {
            text.Append($"\n{KeepAdvice}\n\n{lines}");
        }

        return text.ToString();
    }

    public static string RenderJson(ClusterKey cluster, ImmutableArray<DriftEntry> drifts) =>
        JsonSerializer.Serialize(ToSerializable(cluster, drifts), Indented);

    private static Dictionary<string, object?> ToSerializable(ClusterKey cluster, ImmutableArray<DriftEntry> drifts)
    {
        var report = new Dictionary<string, object?>
        {
            ["cluster"] = cluster.ToString(),
            ["drifts"] = SortEntries(drifts).Select(ToSerializableFields).ToList(),
        };
        if (DriftEntry.RenderLinesToKeep(drifts) is { } lines)
        {
            report["keep"] = lines;
        }

        return report;
    }

    private static Dictionary<string, object?> ToSerializableFields(DriftEntry drift)
    {
        var fields = new Dictionary<string, object?>
        {
            ["object"] = drift.Fact.Target,
            ["path"] = drift.Fact.Path,
            ["class"] = FormatClass(drift.Fact),
            ["git"] = drift.Fact.Git,
            ["live"] = drift.Fact.Live,
            ["changedBy"] = drift.Fact.IsNotChecked ? null : drift.ChangedBy,
            ["manager"] = drift.Fact.Actor?.Manager,
            ["operation"] = drift.Fact.Actor?.Operation,
            ["time"] = drift.Fact.Actor?.Time is { } time ? DriftTime.ToText(time) : null,
            ["firstSeen"] = DriftTime.ToText(drift.FirstSeen),
            ["curedAt"] = drift.ResolvedAt is { } repairedAt ? DriftTime.ToText(repairedAt) : null,
            ["action"] = drift.Action,
            ["when"] = drift.When,
        };
        return fields.Where(field => field.Value is not null).ToDictionary();
    }

    public static string RenderSummary(IReadOnlyCollection<string> rows)
    {
        const string Introduction =
            "# Drift\n\nWritten by GitOps Operator. The operator reads back only the time when each difference was first seen.\n\n";
        const string TableHeader = "| cluster | open | corrected | ignored | not checked |\n|---|---|---|---|---|\n";
        if (rows.Count == 0)
        {
            return Introduction + "No drift was found. Clusters in the phase Progressing may be only partly compared.\n";
        }

        return Introduction + TableHeader + string.Concat(rows);
    }

    private static IEnumerable<DriftEntry> SortEntries(ImmutableArray<DriftEntry> drifts) =>
        drifts
            .OrderBy(drift => drift.Fact.Target, StringComparer.Ordinal)
            .ThenBy(drift => drift.Fact.Path, StringComparer.Ordinal)
            .ThenBy(drift => drift.FirstSeen)
            .ThenBy(drift => drift.ChangedBy, StringComparer.Ordinal);

    private static string FormatClass(DriftFact fact) => JsonNamingPolicy.KebabCaseLower.ConvertName(fact.Class.ToString());

    private static string FormatValue(string? value) => value is null ? "absent" : MarkdownText.Escape(value);

    private static string DescribeAction(DriftEntry drift)
    {
        if (drift.ResolvedAt is { } repairedAt)
        {
            return $"resolved at {DriftTime.ToText(repairedAt)}";
        }

        return drift.When is { } timing ? $"{drift.Action}, {timing}" : drift.Action;
    }

    private static string ToPrintable(string? value) => value is null ? "absent" : MarkdownText.ToPrintable(value);
}
