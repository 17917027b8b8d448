using System.Collections.Immutable;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Tests.Outputs.StatusBranch;

/// <summary>What is written of a cluster's life is read again; what somebody else put there says nothing.</summary>
public sealed class RecordedStatusReaderTests
{
    private static readonly ClusterKey Orders = new("etcd", "etcd", "orders");

    [Fact]
    public void The_uid_of_a_status_file_is_known_again()
    {
        var known = RecordedStatusReader.ReadStatuses(Rendered(Report("00ab34cd56ef7890")));

        Assert.Equal("00ab34cd56ef7890", known.Find(Orders)?.Uid);
        Assert.Null(known.Find(Orders with { Name = "orders-2" }));
    }

    [Theory]
    [InlineData("1234567890123456")]
    [InlineData("12e4567890123456")]
    [InlineData("0x34567890123456")]
    public void One_that_looks_like_a_number_stays_as_it_is(string uid) =>
        Assert.Equal(uid, RecordedStatusReader.ReadStatuses(Rendered(Report(uid))).Find(Orders)?.Uid);

    [Theory]
    [InlineData("")]
    [InlineData("cluster: etcd/orders\n")]
    [InlineData("cluster: etcd/orders\nuid:\n")]
    [InlineData("cluster: etcd/orders\nuid: \"\"\n")]
    [InlineData("uid: abc\n")]
    [InlineData("cluster: etcd/orders\nmembers:\n  - uid: abc\n")]
    public void What_says_no_uid_of_no_cluster_is_none(string content) =>
        Assert.Equal(
            RecordedClusterStatuses.None.ByCluster,
            RecordedStatusReader.ReadStatuses(new Dictionary<string, string> { ["status/etcd/orders.yaml"] = content }).ByCluster
        );

    /// <summary>A file of an older version does not say it.</summary>
    [Theory]
    [InlineData("orders-5")]
    [InlineData(null)]
    public void The_name_of_the_next_member_is_known_again(string? next) =>
        Assert.Equal(next, RecordedStatusReader.ReadStatuses(Rendered(Report("abc") with { NextMember = next })).Find(Orders)!.NextMember);

    [Fact]
    public void A_file_without_a_uid_has_none()
    {
        Assert.DoesNotContain("uid", Rendered(Report(null)).Values.Single(), StringComparison.Ordinal);
        Assert.Null(RecordedStatusReader.ReadStatuses(Rendered(Report(null))).Find(Orders));
    }

    private static ImmutableSortedDictionary<string, string> Rendered(ClusterReport report) =>
        StatusFiles.Render(report, StatusFiles.FileOf(report.Cluster));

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
