namespace GitOpsOperator.Domains.Prometheus.Tests.Live.Access;

public sealed class MetricSeriesTests
{
    [Fact]
    public async Task Labeled_series_are_unescaped_and_malformed_lines_are_skipped()
    {
        var metrics = await ReadAsync(
            """
            sent{name="a \"b\",c=\"} 7\\",kind="x"} 2e+01 1700000000
            sent{name="unterminated} 1
            sent{name="no number"} NaN
            sent_total{name="other"} 3
            """
        );

        var series = Assert.Single(metrics.ListSeries("sent"));
        Assert.Equal(("a \"b\",c=\"} 7\\", "x", "", 20d), (series["name"], series["kind"], series["missing"], series.Value));
    }

    [Fact]
    public Task Too_many_series_are_an_error_instead_of_a_partial_result() =>
        Assert.ThrowsAsync<IOException>(() =>
            ReadAsync(string.Concat(Enumerable.Repeat($"sent{{a=\"{new string('x', 1000)}\"}} 1\n", 9000)))
        );

    private static async Task<ScrapedValues> ReadAsync(string text)
    {
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(text));
        return await ScrapedValues.ReadAsync(stream, ["sent"], ServerSession.MaxBytes, TestContext.Current.CancellationToken);
    }
}
