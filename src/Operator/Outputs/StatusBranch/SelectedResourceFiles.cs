using System.Runtime.InteropServices;
using System.Text;
using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.Reconcile.Plans.Text;
using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

internal static class SelectedResourceFiles
{
    /// <summary>
    /// The maximum number of table rows. A cluster can select thousands of resources, and Git providers do not render tables above this
    /// size.
    /// </summary>
    private const int MaxRows = 1000;

    public static string GetPath(string basePath) => $"status/{basePath}-parts.md";

    public static ImmutableSortedDictionary<string, string> Render(ClusterReport report, string basePath)
    {
        var noFiles = ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);
        if (report.SelectedResources.IsEmpty)
        {
            return noFiles;
        }

        // Successive reports share the array until a resource changes.
        var cache = ResultCache.For(ImmutableCollectionsMarshal.AsArray(report.SelectedResources)!);
        return noFiles.Add(GetPath(basePath), cache.GetOrCompute(report.Cluster, inputs: null, () => RenderMarkdown(report)));
    }

    /// <summary>
    /// Renders the table of selected resources. Inactive resources are listed first, so that they remain visible if the table is truncated.
    /// </summary>
    private static string RenderMarkdown(ClusterReport report)
    {
        var activeCount = report.SelectedResources.Count(resource => resource.IsActive);
        var text = new StringBuilder($"# Resources selected by {Escape(report.Cluster.ToString())}\n\n")
            .Append($"Active and up to date with Git: {activeCount} of {report.SelectedResources.Length}.\n\n")
            .Append("| resource | state | manifest | running | refused |\n|---|---|---|---|---|\n");
        var inactiveFirst = report
            .SelectedResources.OrderBy(resource => resource.IsActive)
            .ThenBy(resource => resource.Name, StringComparer.Ordinal);
        foreach (var resource in inactiveFirst.Take(MaxRows))
        {
            text.Append($"| {Escape(resource.Name)} | {Escape(resource.State)} | {Escape(resource.Location)} ");
            text.Append($"| {FormatCommit(resource.RunningCommit)} | {FormatCommit(resource.RefusedCommit)} |\n");
        }

        var omittedCount = report.SelectedResources.Length - MaxRows;
        if (omittedCount > 0)
        {
            text.Append($"\nAnd {omittedCount} more.\n");
        }

        return text.ToString();
    }

    private static string FormatCommit(string? commit) => Escape(PlanText.ShortenCommit(commit ?? ""));
}
