using System.Text;
using System.Text.Json;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Renders drift reports for the status branch and the <c>diff</c> command. The output is deterministic. A cluster without drift entries
/// has no drift files.
/// </summary>
internal static class DriftFiles
{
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
    public static string? RenderRow(ClusterReport report, string basePath) =>
        report.Drifts.IsEmpty
            ? null
            : $"| [{MarkdownText.Escape(report.Cluster.ToString())}]({basePath}.md) "
                + $"| {report.Drifts.Count(entry => entry.IsOpen)} | {report.Drifts.Count(entry => entry.ResolvedAt is not null)} "
                + $"| {report.Drifts.Count(entry => entry.Fact is { IsDrift: false, IsNotChecked: false })} "
                + $"| {report.Drifts.Count(entry => entry.Fact.IsNotChecked)} |\n";

    public static string GetPath(string basePath, string extension) => $"drift/{basePath}.{extension}";

    /// <summary>
    /// Returns a suffix for the subject of a status commit. The suffix describes the cluster's drift. Differences that result from a change
    /// in Git are not counted, because the cluster's summary already describes them.
    /// </summary>
    public static string FormatSubjectSuffix(ClusterReport report) =>
        report.Drifts.Count(entry => entry.IsOpen) switch
        {
            0 => report.Drifts.Any(entry => entry.ResolvedAt is not null) ? ", drift corrected" : "",
            var count => $", {Plural.Format(count, "difference")} from Git",
        };

    /// <param name="isConverged">Whether the operator has applied all changes from Git.</param>
    public static string RenderMarkdown(ClusterKey cluster, ImmutableArray<DriftEntry> drifts, bool isConverged = true)
    {
        var text = new StringBuilder($"# Drift in {MarkdownText.Escape(cluster.ToString())}\n\n");
        if (drifts.IsEmpty)
        {
            return text.Append(isConverged ? "Live state matches the desired state.\n" : "No changes were made outside Git.\n").ToString();
        }

        text.Append("| field | class | Git | live | changed by | action |\n|---|---|---|---|---|---|\n");
        foreach (var entry in SortEntries(drifts))
        {
            var fact = entry.Fact;
            var details = fact.IsNotChecked
                ? "| unknown |"
                : $"{FormatValue(fact.Git)} | {FormatValue(fact.Live)} | {MarkdownText.Escape(entry.ChangedBy)}";
            text.Append(
                $"| {MarkdownText.Escape(fact.Location)} | {FormatClass(fact)} "
                    + $"| {details} | {MarkdownText.Escape(DescribeAction(entry))} |\n"
            );
        }

        return text.ToString();
    }

    /// <param name="isConverged">Whether the operator has applied all changes from Git.</param>
    public static string RenderText(ClusterKey cluster, ImmutableArray<DriftEntry> drifts, bool isConverged = true)
    {
        var text = new StringBuilder($"{cluster}: ");
        text.Append(
            drifts.Count(entry => entry.IsOpen) switch
            {
                0 when drifts.Any(entry => entry.Fact.IsNotChecked) => "drift is unknown, because some comparisons did not run\n",
                0 when isConverged => "matches the desired state\n",
                0 => "no changes were made outside Git\n",
                1 => "1 difference from Git\n",
                var openCount => $"{openCount} differences from Git\n",
            }
        );
        foreach (var entry in SortEntries(drifts))
        {
            var fact = entry.Fact;
            text.Append($"► {ToPrintable(fact.Location)} ({FormatClass(fact)})\n");
            if (!fact.IsNotChecked)
            {
                text.Append($"  - Git:  {ToPrintable(fact.Git)}\n  + live: {ToPrintable(fact.Live)}\n")
                    .Append($"  changed by {ToPrintable(entry.ChangedBy)}\n");
            }

            text.Append($"  {ToPrintable(DescribeAction(entry))}\n");
        }

        return text.ToString();
    }

    public static string RenderJson(ClusterKey cluster, ImmutableArray<DriftEntry> drifts) =>
        JsonSerializer.Serialize(ToSerializable(cluster, drifts), Indented);

    private static Dictionary<string, object?> ToSerializable(ClusterKey cluster, ImmutableArray<DriftEntry> drifts) =>
        new()
        {
            ["cluster"] = cluster.ToString(),
            ["drifts"] = SortEntries(drifts)
                .Select(entry =>
                    new Dictionary<string, object?>
                    {
                        ["object"] = entry.Fact.Target,
                        ["path"] = entry.Fact.Path,
                        ["class"] = FormatClass(entry.Fact),
                        ["git"] = entry.Fact.Git,
                        ["live"] = entry.Fact.Live,
                        ["changedBy"] = entry.Fact.IsNotChecked ? null : entry.ChangedBy,
                        ["manager"] = entry.Fact.Actor?.Manager,
                        ["operation"] = entry.Fact.Actor?.Operation,
                        ["time"] = entry.Fact.Actor?.Time is { } time ? DriftTime.ToText(time) : null,
                        ["firstSeen"] = DriftTime.ToText(entry.FirstSeen),
                        ["curedAt"] = entry.ResolvedAt is { } repairedAt ? DriftTime.ToText(repairedAt) : null,
                        ["action"] = entry.Action,
                        ["when"] = entry.When,
                    }
                        .Where(pair => pair.Value is not null)
                        .ToDictionary()
                )
                .ToList(),
        };

    public static string RenderSummary(IReadOnlyCollection<string> rows)
    {
        var text = new StringBuilder(
            "# Drift\n\nWritten by GitOps Operator. The operator reads back only the time when each difference was first seen.\n\n"
        );
        return rows.Count == 0
            ? text.Append("No drift was found. Clusters in the phase Progressing may be only partly compared.\n").ToString()
            : text.Append("| cluster | open | corrected | ignored | not checked |\n|---|---|---|---|---|\n")
                .AppendJoin("", rows)
                .ToString();
    }

    private static IEnumerable<DriftEntry> SortEntries(ImmutableArray<DriftEntry> drifts) =>
        drifts
            .OrderBy(entry => entry.Fact.Target, StringComparer.Ordinal)
            .ThenBy(entry => entry.Fact.Path, StringComparer.Ordinal)
            .ThenBy(entry => entry.ChangedBy, StringComparer.Ordinal);

    private static string FormatClass(DriftFact fact) => JsonNamingPolicy.KebabCaseLower.ConvertName(fact.Class.ToString());

    private static string FormatValue(string? value) => value is null ? "absent" : MarkdownText.Escape(value);

    private static string DescribeAction(DriftEntry entry)
    {
        if (entry.ResolvedAt is { } repairedAt)
        {
            return $"corrected at {DriftTime.ToText(repairedAt)}";
        }

        return entry.When is { } timing ? $"{entry.Action}, {timing}" : entry.Action;
    }

    private static string ToPrintable(string? value) => value is null ? "absent" : MarkdownText.ToPrintable(value);
}
