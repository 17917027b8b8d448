namespace GitOpsOperator.Preview.Tests;

public sealed class ExpressionAnalysisTests
{
    /// <param name="team">The value of the label <c>team</c>. It is empty if the label is absent, and <c>?</c> if it is unknown.</param>
    [Theory]
    [InlineData("a > 0", "?", "a")]
    [InlineData("""0 < rate(a{team="x"}[5m] offset -1h) * -1e-3""", "x", "a")]
    [InlineData("""a{team=~"x|y"} @ start()""", "?", "a")]
    [InlineData("""{"a.b", team='x',} # b""", "x", "a.b")]
    [InlineData("""SUM BY (team) ({__name__="a", team="x"})""", "x", "a")]
    [InlineData("sum(a) by (job) > bool 1", "", "a")]
    [InlineData("sum without (team) (a)", "", "a")]
    [InlineData("""topk(3, a{team="x"})""", "x", "a")]
    [InlineData("""count_values("team", a)""", "?", "a")]
    [InlineData("vector(1)", "", "")]
    [InlineData("""absent(a{team="x"})""", "x", "a")]
    [InlineData("""absent(sum by (team) (a{team="x"}))""", "", "a")]
    [InlineData("""label_replace(a, "team", "$1", "job", "(.*)")""", "?", "a")]
    [InlineData("""label_replace(sum(a), "team", "$1", "job", "(.*)")""", "", "a")]
    [InlineData("""a{team="x"} / on (job) b""", "", "a b")]
    [InlineData("""a{team="x"} unless on (job) b""", "x", "a b")]
    [InlineData("""sum(a) * on () group_left (team) b{team="x"}""", "x", "a b")]
    [InlineData("""sum(a) * ignoring (team) group_right b{team="x"}""", "x", "a b")]
    [InlineData("""a{team="x"} or b{team="x"}""", "x", "a b")]
    [InlineData("""a{team="x"} > 1 or sum(b) > 1""", "?", "a b")]
    [InlineData("sum(a) or max without (team) (b)", "", "a b")]
    [InlineData("""max_over_time((a{team="x"} > scalar(b))[1h:1m])""", "x", "a b")]
    public void Analysis_finds_the_metrics_and_the_result_labels(string expression, string team, string metrics)
    {
        var facts = ExpressionAnalysis.Analyze(expression)!;

        Assert.Equal(team, facts.Labels.IsUnknown("team") ? "?" : facts.Labels.KnownValues.GetValueOrDefault("team", ""));
        Assert.Equal(metrics, string.Join(' ', facts.Metrics));
    }

    [Theory]
    [InlineData("a offset 3900", 3900, 0)]
    [InlineData("rate(a[90.5] offset 1_2e2)", 1200, 90.5)]
    [InlineData("a offset 1e99", 0, 0)]
    [InlineData("max_over_time(a[ # why: [sic]\n 1h:1m # it's\n] offset 1m)", 60, 3600)]
    public void Durations_can_be_numbers_and_have_comments(string expression, double offsetSeconds, double windowSeconds)
    {
        var selector = Assert.Single(ExpressionAnalysis.Analyze(expression)!.Selectors);

        Assert.Equal((offsetSeconds, windowSeconds), (selector.Offset.TotalSeconds, selector.Window.TotalSeconds));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a) or count(b")]
    [InlineData("a{b=\"c")]
    [InlineData("sum()")]
    [InlineData("a b")]
    public void Malformed_expression_has_no_result(string expression) => Assert.Null(ExpressionAnalysis.Analyze(expression));

    [Fact]
    public void Deep_nesting_does_not_overflow_the_stack() => Assert.Null(ExpressionAnalysis.Analyze(new string('(', 100_000)));
}
