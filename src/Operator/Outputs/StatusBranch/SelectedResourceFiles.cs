using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Reconcile.Reporting;
using static GitOpsOperator.Reconcile.Plans.MarkdownText;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Renders the status file that lists a cluster's selected resources, such as ServiceMonitors. The file shows whether the cluster has
/// loaded each resource.
/// </summary>
internal static class SelectedResourceFiles
{
    /// <summary>
    /// The maximum number of table rows. A cluster can select thousands of resources, and Git providers do not render tables above this
    /// size.
    /// </summary>
    private const int MaxRows = 1000;

    public static string PathOf(string file) => $"status/{file}-parts.md";

    /// <summary>Returns the file for a cluster's selected resources. The result is empty if the cluster selects no resources.</summary>
    /// <param name="file">The base path that <see cref="StatusFiles.FileOf"/> returns.</param>
    public static ImmutableSortedDictionary<string, string> Render(ClusterReport report, string file)
    {
        var none = ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);
        return report.Parts.IsEmpty ? none : none.Add(PathOf(file), Markdown(report));
    }

    /// <summary>
    /// Renders the table of selected resources. Inactive resources are listed first, so that they remain visible if the table is truncated.
    /// </summary>
    private static string Markdown(ClusterReport report)
    {
        var atWork = report.Parts.Count(part => part.IsAtWork);
        var text = new StringBuilder($"# Resources selected by {Escape(report.Cluster.ToString())}\n\n")
            .Append($"Active and up to date with Git: {atWork} of {report.Parts.Length}.\n\n")
            .Append("| resource | state | manifest |\n|---|---|---|\n");
        foreach (var part in report.Parts.OrderBy(part => part.IsAtWork).ThenBy(part => part.Name, StringComparer.Ordinal).Take(MaxRows))
        {
            text.Append($"| {Escape(part.Name)} | {Escape(part.State)} | {Escape(part.Place)} |\n");
        }

        return report.Parts.Length > MaxRows ? text.Append($"\nAnd {report.Parts.Length - MaxRows} more.\n").ToString() : text.ToString();
    }
}
