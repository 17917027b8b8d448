using System.Collections.Immutable;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Operator.Outputs.StatusBranch;

namespace GitOpsOperator.Operator.Tests.Outputs.StatusBranch;

/// <summary>Tests the drift reports in all formats. To accept new wording, run with UPDATE_GOLDEN=1 and review the diff.</summary>
public sealed class DriftFilesTests
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");
    private static readonly ClusterKey Calm = new("etcd", "default", "calm");
    private static readonly DateTimeOffset Noon = new(2026, 1, 2, 12, 0, 0, TimeSpan.Zero);

    /// <summary>One entry for each drift class. One entry contains a malicious label value.</summary>
    private static readonly ImmutableArray<DriftEntry> Drifts =
    [
        new(
            new(
                "StatefulSet/orders-1",
                "spec.replicas",
                DriftClass.Drift,
                "1",
                "0",
                new("kubectl", "Update", Noon),
                Reverts: true,
                "reverted"
            ),
            Noon,
            null,
            "reverted",
            "at the next reconcile"
        ),
        new(
            new(
                "etcd/members",
                "8e9e05c52164694d",
                DriftClass.Domain,
                null,
                "learner at http://stray.example:2380",
                null,
                Reverts: false,
                ""
            ),
            Noon,
            null,
            "removed, because the member never started",
            "at the next reconcile"
        ),
        new(
            new(
                "Service/orders-client",
                "metadata.labels[team]",
                DriftClass.Foreign,
                null,
                "</td> @everyone | `x`\n\u202e",
                new("kubectl-label", "Update", null),
                Reverts: false,
                ""
            ),
            Noon,
            null,
            "ignored: the manifest does not declare this field",
            null
        ),
        new(
            new("Service/orders-peers", "spec.clusterIP", DriftClass.Immutable, "None", "10.0.0.9", null, Reverts: false, ""),
            Noon,
            Noon.AddMinutes(1),
            "resolved: the live state matches the desired state again",
            null
        ),
    ];

    [Fact]
    public void Markdown_report_matches_the_golden_file() => Matches("drift.md", DriftFiles.RenderMarkdown(Orders, Drifts));

    [Fact]
    public void Text_report_matches_the_golden_file() => Matches("drift.txt", DriftFiles.RenderText(Orders, Drifts));

    [Fact]
    public void JSON_report_matches_the_golden_file() => Matches("drift.json", DriftFiles.RenderJson(Orders, Drifts));

    [Fact]
    public void Only_clusters_with_drift_get_files_and_a_row_in_the_summary()
    {
        var files = Files(Report(Calm, []), Report(Orders, Drifts));

        Assert.Equal(["drift/README.md", "drift/default/orders.md", "drift/default/orders.yaml"], files.Keys);
        Assert.Contains("| [etcd/orders](default/orders.md) | 2 | 1 | 1 |", files["drift/README.md"], StringComparison.Ordinal);
        Matches("drift.yaml", files["drift/default/orders.yaml"]);
        Assert.Contains("No drift was found", Files(Report(Calm, []))["drift/README.md"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(1, ", 1 difference from Git")]
    [InlineData(2, ", 2 differences from Git")]
    public void Commit_subject_counts_the_open_differences(int open, string suffix) =>
        Assert.Equal(suffix, DriftFiles.FormatSubjectSuffix(Report(Orders, Drifts[..open])));

    [Fact]
    public void Commit_subject_reports_that_all_drift_is_corrected() =>
        Assert.Equal(", drift corrected", DriftFiles.FormatSubjectSuffix(Report(Orders, Drifts[3..])));

    [Fact]
    public void First_seen_time_survives_a_restart_until_the_difference_changes_or_ends()
    {
        var written = Files(Report(Orders, Drifts));
        var later = Drifts.Select(entry => entry with { FirstSeen = Noon.AddDays(1) }).ToImmutableArray();
        var seen = FirstSeen.FromFiles(written);

        var first = seen.PruneAndRestoreTimes(Report(Orders, later)).Drifts;
        Assert.Equal([Noon, Noon, Noon, Noon.AddDays(1)], first.Select(entry => entry.FirstSeen));

        // The first-seen time is reset if the live value changes, or if a resolved difference reappears.
        var moved = later.SetItem(0, later[0] with { Fact = later[0].Fact with { Live = "2" } });
        Assert.Equal(Noon.AddDays(1), seen.PruneAndRestoreTimes(Report(Orders, moved)).Drifts[0].FirstSeen);
        Assert.Equal(Noon.AddDays(1), seen.PruneAndRestoreTimes(Report(Orders, later)).Drifts[0].FirstSeen);
        Assert.Equal(Noon, seen.PruneAndRestoreTimes(Report(Orders, later)).Drifts[1].FirstSeen);

        var repaired = later.SetItem(1, later[1] with { ResolvedAt = Noon.AddDays(2) });
        Assert.Equal(Noon, seen.PruneAndRestoreTimes(Report(Orders, repaired)).Drifts[1].FirstSeen);
        Assert.Equal(Noon.AddDays(1), seen.PruneAndRestoreTimes(Report(Orders, later)).Drifts[1].FirstSeen);
    }

    [Theory]
    [InlineData("not: [yaml")]
    [InlineData("cluster: etcd/default/orders\ndrifts: 7\n")]
    [InlineData(
        "cluster: etcd/default/orders\ndrifts: [{object: StatefulSet/orders-1, path: spec.replicas, live: '0', firstSeen: yesterday}]\n"
    )]
    [InlineData("")]
    public void Corrupt_drift_file_is_ignored_when_restoring_first_seen_times(string content)
    {
        var seen = FirstSeen.FromFiles([new("drift/default/orders.yaml", content)]);

        Assert.Equal(Drifts.AsEnumerable(), seen.PruneAndRestoreTimes(Report(Orders, Drifts)).Drifts);
    }

    /// <summary>Returns the drift files of the status branch.</summary>
    private static ImmutableSortedDictionary<string, string> Files(params ClusterReport[] reports) =>
        StatusTree
            .RenderFiles(
                [.. reports.Select(report => RenderedCluster.Render(report, StatusFiles.GetBasePath(report.Cluster)))],
                new("platform", Url: "")
            )
            .Where(file => file.Key.StartsWith("drift/", StringComparison.Ordinal))
            .ToImmutableSortedDictionary(StringComparer.Ordinal);

    private static ClusterReport Report(ClusterKey cluster, ImmutableArray<DriftEntry> drifts) =>
        new()
        {
            Cluster = cluster,
            Desired = "3 members",
            Phase = ClusterPhase.Converged,
            Summary = "3/3 healthy",
            Drifts = drifts,
        };

    private static void Matches(string file, string actual)
    {
        var path = Checkout.File("tests", "Operator", "Outputs", "StatusBranch", "golden", file);
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(path, actual);
        }

        Assert.True(File.Exists(path), $"{file} is missing: run with UPDATE_GOLDEN=1, read it and commit it");
        Assert.Equal(File.ReadAllText(path), actual);
    }
}
