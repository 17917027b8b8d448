using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Tests.State;

public sealed class ClusterReportStoreTests
{
    private static readonly ClusterKey Cluster = new("etcd", "default", "orders");

    private readonly ClusterReportStore _known = new();
    private readonly List<ClusterChangeNotice> _news = [];

    public ClusterReportStoreTests()
    {
        _known.Manage("main", Cluster);
        _known.Changed += _news.Add;
    }

    [Fact]
    public void Only_what_is_new_is_told()
    {
        _known.Report("main", Report("1/1 healthy"));
        _known.Report("main", Report("1/1 healthy"));
        Assert.Single(_news);

        _known.Report("main", Report("0/1 healthy"));
        Assert.Equal(2, _news.Count);
    }

    [Fact]
    public void That_a_changed_document_was_looked_at_is_told_though_nothing_else_is_new()
    {
        _known.Report("main", Report("1/1 healthy"));
        _known.MarkReportPending(Cluster);
        _known.Report("main", Report("1/1 healthy"), isCurrent: false);
        Assert.Single(_news);

        _known.Report("main", Report("1/1 healthy"));
        Assert.Equal(2, _news.Count);
    }

    [Fact]
    public void A_cluster_is_known_from_when_its_document_was_read()
    {
        Assert.Equal([Cluster], _known.ListUnobserved("main"));
        Assert.Empty(_known.ListUnobserved("other"));

        _known.Report("main", Report("1/1 healthy"));

        Assert.Empty(_known.ListUnobserved("main"));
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
