using GitOpsOperator.Operator.Outputs.Page.Charts;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

public sealed class FigureHistoryTests
{
    [Fact]
    public void The_last_hours_are_kept_and_what_was_not_measured_is_a_gap()
    {
        var history = new FigureHistory();
        for (var point = 0; point < FigureHistory.MaxPoints + 10; point++)
        {
            history.Record([Report(point == 300 ? [] : [point])]);
        }

        var data = history.GetSeries(Report([]).Cluster).Single(series => series.Name == "data");
        Assert.Equal(FigureHistory.MaxPoints, data.Values.Length);
        Assert.Equal((10f, (float?)null, 369f), (data.Values[0], data.Values[290], data.Values[^1]));
        Assert.Equal(2, ChartShape.Path(data).Count(letter => letter == 'M'));
    }

    [Fact]
    public void Of_members_the_one_with_the_most_counts()
    {
        var history = new FigureHistory();
        history.Record([Report([3, 8, 5])]);
        Assert.Equal([8f], history.GetSeries(Report([]).Cluster).Single(series => series.Name == "data").Values);
    }

    [Fact]
    public void A_cluster_that_has_gone_is_forgotten_and_more_than_can_be_kept_have_none()
    {
        var history = new FigureHistory();
        history.Record([Report([1])]);
        history.Record([]);
        Assert.Empty(history.GetSeries(Report([]).Cluster));

        var many = Enumerable.Range(0, FigureHistory.MaxClusters + 1).Select(number => Report([1], $"c{number}")).ToList();
        history.Record(many);
        Assert.Equal(1, many.Count(report => history.GetSeries(report.Cluster).IsEmpty));
    }

    private static ClusterReport Report(double[] data, string name = "orders") =>
        new()
        {
            Cluster = new("etcd", "default", name),
            Desired = "",
            Summary = "",
            Phase = ClusterPhase.Converged,
            Members =
            [
                .. data.Select(value => new MemberReport("member", "follower", "3.5.16", true, "healthy")
                {
                    Figures = [new("data", value, null, $"{value}")],
                }),
            ],
        };
}
