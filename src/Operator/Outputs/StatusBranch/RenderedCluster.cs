using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>All that the status branch says of one cluster. The same report gives the same bytes.</summary>
/// <param name="File">As <see cref="StatusFiles.FileOf"/> names it.</param>
/// <param name="Files">Content by path.</param>
/// <param name="StatusRow">Its line of <c>status/README.md</c>.</param>
/// <param name="DriftRow">Its line of <c>drift/README.md</c>; null where it has none.</param>
internal sealed record RenderedCluster(
    ClusterReport Report,
    string File,
    ImmutableSortedDictionary<string, string> Files,
    string StatusRow,
    string? DriftRow
)
{
    public static RenderedCluster Render(ClusterReport report, string file) =>
        new(
            report,
            file,
            StatusFiles.Render(report, file).AddRange(PartFiles.Render(report, file)).AddRange(DriftFiles.Render(report, file)),
            StatusFiles.Row(report, file),
            DriftFiles.Row(report, file)
        );
}
