using GitOpsOperator.Operator.Outputs.StatusBranch;

namespace GitOpsOperator.Operator.Tests.Outputs.StatusBranch;

public sealed class SelectedResourceFilesTests
{
    private static readonly ClusterReport Report = new()
    {
        Cluster = new("prometheus", "monitoring", "main"),
        Desired = "",
        Summary = "",
        Phase = ClusterPhase.Converged,
    };

    [Fact]
    public void Long_resource_list_is_truncated_and_shows_inactive_resources_first()
    {
        var parts = Enumerable
            .Range(0, 5000)
            .Select(number => new SelectedResourceReport(
                $"ServiceMonitor a/{number:0000}",
                $"m.yaml:{number}",
                number != 4321,
                number != 4321 ? "at work" : "left out: a|b"
            ));
        var (path, text) = Assert.Single(
            SelectedResourceFiles.Render(Report with { SelectedResources = [.. parts] }, "monitoring/prometheus-main")
        );

        Assert.Equal("status/monitoring/prometheus-main-parts.md", path);
        Assert.Equal(1000, text.Split('\n').Count(line => line.StartsWith("| ServiceMonitor", StringComparison.Ordinal)));
        Assert.Contains("|---|---|---|\n| ServiceMonitor a/4321 | left out: a\\|b | m.yaml:4321 |", text, StringComparison.Ordinal);
        Assert.EndsWith("And 4000 more.\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Cluster_without_selected_resources_has_no_file() =>
        Assert.Empty(SelectedResourceFiles.Render(Report, "monitoring/prometheus-main"));
}
