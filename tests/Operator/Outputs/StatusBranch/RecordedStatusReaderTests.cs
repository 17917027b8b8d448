using System.Collections.Immutable;
using GitOpsOperator.Operator.Outputs.StatusBranch;

namespace GitOpsOperator.Operator.Tests.Outputs.StatusBranch;

/// <summary>
/// The operator reads a cluster's incarnation back from its status file, and ignores files that lack the expected fields.
/// </summary>
public sealed class RecordedStatusReaderTests
{
    private static readonly ClusterKey Orders = new("etcd", "etcd", "orders");

    [Fact]
    public void UID_is_read_back_from_a_status_file()
    {
        var known = RecordedStatusReader.ReadStatuses(Rendered(Report("00ab34cd56ef7890")));

        Assert.Equal("00ab34cd56ef7890", known.Find(Orders)?.Uid);
        Assert.Null(known.Find(Orders with { Name = "orders-2" }));
    }

    [Theory]
    [InlineData("1234567890123456")]
    [InlineData("12e4567890123456")]
    [InlineData("0x34567890123456")]
    public void UID_that_looks_like_a_number_is_preserved(string uid) =>
        Assert.Equal(uid, RecordedStatusReader.ReadStatuses(Rendered(Report(uid))).Find(Orders)?.Uid);

    [Theory]
    [InlineData("")]
    [InlineData("cluster: etcd/orders\n")]
    [InlineData("cluster: etcd/orders\nuid:\n")]
    [InlineData("cluster: etcd/orders\nuid: \"\"\n")]
    [InlineData("uid: abc\n")]
    [InlineData("cluster: etcd/orders\nmembers:\n  - uid: abc\n")]
    public void File_without_both_a_cluster_and_a_UID_is_ignored(string content) =>
        Assert.Equal(
            RecordedClusterStatuses.None.ByCluster,
            RecordedStatusReader.ReadStatuses(new Dictionary<string, string> { ["status/etcd/orders.yaml"] = content }).ByCluster
        );

    /// <summary>Files from older operator versions do not contain the next member name.</summary>
    [Theory]
    [InlineData("orders-5")]
    [InlineData(null)]
    public void Next_member_name_is_read_back_if_present(string? next) =>
        Assert.Equal(next, RecordedStatusReader.ReadStatuses(Rendered(Report("abc") with { NextMember = next })).Find(Orders)!.NextMember);

    [Fact]
    public void Report_without_a_UID_writes_none_and_yields_no_recorded_status()
    {
        Assert.DoesNotContain("uid", Rendered(Report(null)).Values.Single(), StringComparison.Ordinal);
        Assert.Null(RecordedStatusReader.ReadStatuses(Rendered(Report(null))).Find(Orders));
    }

    [Fact]
    public void Released_status_file_with_the_removed_aliases_is_read()
    {
        const string Content = """
            cluster: etcd/etcd/orders
            uid: abc
            phase: Blocked
            summary: 2/3 healthy
            headline: 2/3 healthy
            blocked: {rule: quorum, reason: orders-1 is down, remediation: Restore it}
            refusal: {rule: quorum, reason: orders-1 is down, wayOut: Restore it}
            """;

        var report = StatusFiles.ParseReport(Content)!;

        Assert.Equal(("abc", "2/3 healthy", "Restore it"), (report.Uid, report.Summary, report.Blocker?.Remediation));
    }

    private static ImmutableSortedDictionary<string, string> Rendered(ClusterReport report) =>
        StatusFiles.Render(report, StatusFiles.GetBasePath(report.Cluster));

    private static ClusterReport Report(string? uid) =>
        new()
        {
            Cluster = Orders,
            Uid = uid,
            Desired = "3 members of 3.5.16",
            Phase = ClusterPhase.Converged,
            Summary = "3/3 healthy",
        };
}
