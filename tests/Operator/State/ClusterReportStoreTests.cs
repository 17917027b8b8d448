namespace GitOpsOperator.Operator.Tests.State;

public sealed class ClusterReportStoreTests
{
    private static readonly ClusterKey Cluster = new("etcd", "default", "orders");

    private readonly ClusterReportStore _known = new();
    private readonly List<ClusterChangeNotice> _notices = [];

    public ClusterReportStoreTests()
    {
        _known.MarkManagedAndRemoveOldReports("main", Cluster);
        _known.Changed += _notices.Add;
    }

    [Fact]
    public void Store_notifies_only_if_a_report_changes()
    {
        _known.StoreReport("main", Report("1/1 healthy"));
        _known.StoreReport("main", Report("1/1 healthy"));
        Assert.Single(_notices);

        _known.StoreReport("main", Report("0/1 healthy"));
        Assert.Equal(2, _notices.Count);
    }

    [Fact]
    public void Store_notifies_when_a_pending_report_completes_even_if_it_is_unchanged()
    {
        _known.StoreReport("main", Report("1/1 healthy"));
        _known.MarkReportPending(Cluster);
        _known.StoreReport("main", Report("1/1 healthy"), isCurrent: false);
        Assert.Single(_notices);

        _known.StoreReport("main", Report("1/1 healthy"));
        Assert.Equal(2, _notices.Count);
    }

    [Fact]
    public void Managed_cluster_is_listed_as_unobserved_until_its_first_report()
    {
        Assert.Equal([Cluster], _known.ListUnobservedClusters("main"));
        Assert.Empty(_known.ListUnobservedClusters("other"));

        _known.StoreReport("main", Report("1/1 healthy"));

        Assert.Empty(_known.ListUnobservedClusters("main"));
    }

    private static ClusterReport Report(string summary) =>
        new()
        {
            Cluster = Cluster,
            Desired = "1 member",
            Phase = ClusterPhase.Converged,
            Summary = summary,
            Findings = ["made anew each time"],
        };
}
