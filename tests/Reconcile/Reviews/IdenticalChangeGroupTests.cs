using GitOpsOperator.Reconcile.Reviews.Text;

namespace GitOpsOperator.Reconcile.Tests.Reviews;

public sealed class IdenticalChangeGroupTests
{
    [Theory]
    [InlineData("restart etcd-0 with etcd 3.6", "restart orders-0 with etcd 3.6", 1)]
    [InlineData("snapshot etcd/etcd", "snapshot etcd/orders", 1)]
    [InlineData("restart etcd-0 with etcd 3.6", "restart orders-1 with etcd 3.6", 2)]
    [InlineData("restart etcd-0 with etcd 3.6", "restart orders-0 with etcd 3.5", 2)]
    [InlineData("grant access to etcd", "grant access to *", 2)]
    public void Grouped_plans_differ_only_in_the_cluster_name(string etcdStep, string ordersStep, int groups) =>
        Assert.Equal(groups, IdenticalChangeGroup.Group([CreateReview("etcd", etcdStep), CreateReview("orders", ordersStep)]).Count());

    [Fact]
    public void Groups_of_a_large_fleet_keep_the_order_of_their_clusters()
    {
        const int GroupCount = 5000;
        var reviews = Enumerable
            .Range(0, 2 * GroupCount)
            .Select(number => CreateReview($"db{number}", $"copy {number % GroupCount} keys to db{number}-0"));

        var groups = IdenticalChangeGroup.Group(reviews);

        Assert.Equal(
            Enumerable.Range(0, GroupCount).Select(number => ($"db{number}", $"db{number + GroupCount}")),
            groups.Select(group => (group.First.Cluster.Name, Assert.Single(group.Others).Cluster.Name))
        );
    }

    [Theory]
    [InlineData("orders has no maintenance window", 1)]
    [InlineData("the maintenance window is closed", 2)]
    public void Grouped_plans_have_the_same_assumptions(string ordersAssumption, int groups)
    {
        var etcdReview = CreateReview("etcd", "restart etcd-0", "etcd has no maintenance window");
        var ordersReview = CreateReview("orders", "restart orders-0", ordersAssumption);

        Assert.Equal(groups, IdenticalChangeGroup.Group([etcdReview, ordersReview]).Count());
    }

    private static ClusterReview CreateReview(string name, string sentence, params string[] assumptions)
    {
        var cluster = NumberDomain.Cluster with { Name = name };
        var step = PlannedStep.FromStep(new NumberStep(sentence), new NumberLive(0), []);
        var plan = new PlanForecast(cluster, "", "", [], [step], default, [.. assumptions], PlanVerdict.Changes, null) { Noun = "member" };
        return new(cluster, default, [], plan);
    }
}
