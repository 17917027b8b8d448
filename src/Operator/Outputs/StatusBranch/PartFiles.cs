using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Reconcile.Reporting;
using static GitOpsOperator.Reconcile.Plans.MarkdownText;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>The status files that tell the author of a part, such as a monitor, whether it is loaded.</summary>
internal static class PartFiles
{
    /// <summary>A forge shows no longer tables, and a cluster may have thousands of parts.</summary>
    private const int MaxRows = 1000;

    public static string PathOf(string file) => $"status/{file}-parts.md";

    /// <summary>None where the cluster has no parts.</summary>
    /// <param name="file">As <see cref="StatusFiles.FileOf"/> names it.</param>
    public static ImmutableSortedDictionary<string, string> Render(ClusterReport report, string file)
    {
        var none = ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);
        return report.Parts.IsEmpty ? none : none.Add(PathOf(file), Markdown(report));
    }

    /// <summary>What is not at work comes first, and is never the part that is cut off.</summary>
    private static string Markdown(ClusterReport report)
    {
        var atWork = report.Parts.Count(part => part.IsAtWork);
        var text = new StringBuilder($"# Parts of {Escape(report.Cluster.ToString())}\n\n")
            .Append($"{atWork} of {report.Parts.Length} are at work as their documents say.\n\n")
            .Append("| part | state | document |\n|---|---|---|\n");
        foreach (var part in report.Parts.OrderBy(part => part.IsAtWork).ThenBy(part => part.Name, StringComparer.Ordinal).Take(MaxRows))
        {
            text.Append($"| {Escape(part.Name)} | {Escape(part.State)} | {Escape(part.Place)} |\n");
        }

        return report.Parts.Length > MaxRows ? text.Append($"\nAnd {report.Parts.Length - MaxRows} more.\n").ToString() : text.ToString();
    }
}
