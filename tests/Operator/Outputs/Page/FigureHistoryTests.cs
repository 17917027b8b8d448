using GitOpsOperator.Operator.Outputs.Page.Charts;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

public sealed class FigureHistoryTests
{
    [Fact]
    public void History_keeps_the_newest_points_and_records_missing_samples_as_gaps()
    {
        var history = new FigureHistory();
        for (var point = 0; point < FigureHistory.MaxSamples + 10; point++)
        {
            history.RecordSamples([Report(point == 300 ? [] : [point])]);
        }

        var data = history.GetSeries(Report([])).Single(series => series.Name == "data");
        Assert.Equal(FigureHistory.MaxSamples, data.Values.Length);
        Assert.Equal((10f, (float?)null, 369f), (data.Values[0], data.Values[290], data.Values[^1]));
        Assert.Equal(2, ChartShape.RenderPath(data).Count(letter => letter == 'M'));
    }

    [Fact]
    public void History_records_the_maximum_across_members()
    {
        var history = new FigureHistory();
        history.RecordSamples([Report([3, 8, 5])]);
        Assert.Equal([8f], history.GetSeries(Report([])).Single(series => series.Name == "data").Values);
    }

    [Fact]
    public void History_drops_removed_clusters_and_limits_the_number_of_clusters()
    {
        var history = new FigureHistory();
        history.RecordSamples([Report([1])]);
        history.RecordSamples([]);
        Assert.Empty(history.GetSeries(Report([])));

        var many = Enumerable.Range(0, FigureHistory.MaxClusters + 1).Select(number => Report([1], $"c{number}")).ToList();
        history.RecordSamples(many);
        Assert.Equal(1, many.Count(report => history.GetSeries(report).IsEmpty));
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
