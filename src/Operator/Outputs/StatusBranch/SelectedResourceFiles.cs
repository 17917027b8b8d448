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

    public static string GetPath(string file) => $"status/{file}-parts.md";

    /// <summary>Returns the file for a cluster's selected resources. The result is empty if the cluster selects no resources.</summary>
    /// <param name="file">The base path that <see cref="StatusFiles.GetBasePath"/> returns.</param>
    public static ImmutableSortedDictionary<string, string> Render(ClusterReport report, string file)
    {
        var noFiles = ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);
        return report.SelectedResources.IsEmpty ? noFiles : noFiles.Add(GetPath(file), RenderMarkdown(report));
    }

    /// <summary>
    /// Renders the table of selected resources. Inactive resources are listed first, so that they remain visible if the table is truncated.
    /// </summary>
    private static string RenderMarkdown(ClusterReport report)
    {
        var activeCount = report.SelectedResources.Count(resource => resource.IsActive);
        var text = new StringBuilder($"# Resources selected by {Escape(report.Cluster.ToString())}\n\n")
            .Append($"Active and up to date with Git: {activeCount} of {report.SelectedResources.Length}.\n\n")
            .Append("| resource | state | manifest |\n|---|---|---|\n");
        foreach (
            var resource in report
                .SelectedResources.OrderBy(resource => resource.IsActive)
                .ThenBy(resource => resource.Name, StringComparer.Ordinal)
                .Take(MaxRows)
        )
        {
            text.Append($"| {Escape(resource.Name)} | {Escape(resource.State)} | {Escape(resource.Location)} |\n");
        }

        return report.SelectedResources.Length > MaxRows
            ? text.Append($"\nAnd {report.SelectedResources.Length - MaxRows} more.\n").ToString()
            : text.ToString();
    }
}
