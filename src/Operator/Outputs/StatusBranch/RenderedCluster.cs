namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>The rendered content of the status branch for one cluster. The same report always produces the same bytes.</summary>
/// <param name="BasePath">The base path that <see cref="StatusFiles.GetBasePath"/> returns.</param>
/// <param name="Files">The file contents, keyed by path.</param>
/// <param name="StatusRow">The cluster's row in <c>status/README.md</c>.</param>
/// <param name="DriftRow">The cluster's row in <c>drift/README.md</c>, or null if the cluster has no drift entries.</param>
/// <param name="ProblemLine">The cluster's entry in the overview's list of problems, or null if it has none.</param>
internal sealed record RenderedCluster(
    ClusterReport Report,
    string BasePath,
    ImmutableSortedDictionary<string, string> Files,
    string StatusRow,
    string? DriftRow,
    string? ProblemLine
)
{
    public static RenderedCluster Render(ClusterReport report, string basePath) =>
        new(
            report,
            basePath,
            StatusFiles
                .Render(report, basePath)
                .AddRange(SelectedResourceFiles.Render(report, basePath))
                .AddRange(DriftFiles.Render(report, basePath)),
            StatusOverview.RenderRow(report, basePath),
            DriftFiles.RenderRow(report, basePath),
            StatusOverview.RenderProblem(report, basePath)
        );
}
