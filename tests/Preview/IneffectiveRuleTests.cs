namespace GitOpsOperator.Preview.Tests;

/// <summary>Explains rules that never fire on a real Prometheus, which is down from minute 150 to minute 170.</summary>
[Tier(Tier.Test)]
public sealed class IneffectiveRuleTests(IneffectiveRuleTests.History history) : IClassFixture<IneffectiveRuleTests.History>
{
    [Theory]
    [InlineData("retired > 5", "no longer has samples")]
    [InlineData("retired > 0", "no longer has samples")]
    [InlineData("rate(retired[5m]) > 5", "no longer has samples")]
    [InlineData("load{pod='gone'} > 50", "no longer has samples")]
    [InlineData("{__name__=~'retire.'} > 5", "no longer has samples")]
    [InlineData("(retired or missing) > 5", "no longer has samples")]
    [InlineData("rate(load[30s]) > 0", "fewer than two samples")]
    [InlineData("sum(increase(slow[2m] offset 5m)) > 0", "fewer than two samples")]
    [InlineData("changes(load[45s]) > 0", "fewer than two samples")]
    [InlineData("deriv(sum(load)[2m:5m]) > 0", "fewer than two samples")]
    [InlineData("(rate(load[30s]) or vector(0)) > 0", "fewer than two samples")]
    [InlineData("requests / load > 0", "no result at any threshold")]
    [InlineData("load * 1e-3 > requests", "no result at any threshold")]
    [InlineData("load > 50 and requests > 50", "no result at any threshold")]
    [InlineData("load > 0 and hour() >= 0", "no result at any threshold")]
    [InlineData("load * on (pod) group_left topk by (pod) (1, owner) > 0", "no result at any threshold")]
    [InlineData("rare / load > 0", "no result at any threshold")]
    [InlineData("requests{code!=''} / load > 0", "no result at any threshold")]
    [InlineData("(requests / on (pod) group_left load > 50) and idle", "no result at any threshold")]
    [InlineData("load > 50 and on (pod) owner > 0", "no result at any threshold")]
    [InlineData("load > 5 or requests / load > 0", "no result at any threshold")]
    [InlineData("histogram_quantile(0.9, sum(load)) > 1", "no result at any threshold")]
    [InlineData("rate(load[30s # not [1m]\\n]) > 0", "fewer than two samples")]
    [InlineData("(missing or missing) > 0", "no series match missing")]
    [InlineData("load > 50 or lod > 5", "no series match lod")]
    [InlineData("missing unless load", "no series match missing")]
    public async Task Rule_that_cannot_fire_has_one_warning(string expression, string warning) =>
        Assert.Contains(warning, Assert.Single((await ReplayAsync(expression)).Warnings), StringComparison.Ordinal);

    [Theory]
    [InlineData("load > 5 and idle > 3")]
    [InlineData("load > bool 5 > 1 and on () hour() > 1")]
    [InlineData("load{pod!=''} / idle > 50")]
    [InlineData("load * on (pod) group_left (phase) (phase == 1) / on (pod) idle > 50")]
    [InlineData("rate(load[2m]) > 50")]
    [InlineData("rare > 5")]
    [InlineData("increase(rare[5m]) > 5")]
    [InlineData("batch > 5")]
    [InlineData("rate(requests{code='500'}[5m]) > 5")]
    [InlineData("max_over_time(retired[1d]) > 5")]
    [InlineData("load and on (pod) rare")]
    [InlineData("requests / ignoring (code) group_left load > 50")]
    [InlineData("(load unless idle > 0) and idle")]
    [InlineData("sum(missing or vector(0)) > 1")]
    [InlineData("(sum(rate(retired[5m])) or vector(0)) > 1")]
    [InlineData("load > 50 unless on (pod) missing")]
    [InlineData("load > 50 unless requests / load")]
    [InlineData("load > 50 and on () absent(missing)")]
    [InlineData("(missing or load * 0) > 1")]
    [InlineData("(retired or load) > 50")]
    [InlineData("absent(up) or load > 50 or idle > 50")]
    public async Task Ordinary_rule_has_a_zero_without_a_warning(string expression)
    {
        var result = await ReplayAsync(expression);

        Assert.Empty(result.Warnings);
        Assert.Equal(0, result.Firings?.Count);
        Assert.DoesNotContain(result.Notes, note => note.Contains("incomplete", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Many_to_many_join_is_the_fault_of_the_rule() =>
        Assert.Equal(ReplayFailureKind.EvaluationError, (await ReplayAsync("load * on () load")).Failure?.Kind);

    private async Task<RuleHistory> ReplayAsync(string expression) =>
        Assert.Single((await RemotePreview.RunAsync(history.Server.Url, [], [$"alert: A, expr: \"{expression}\""])).Rules).Latest.History;

    public sealed class History : IAsyncLifetime
    {
        public BackfilledPrometheus Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Server = await BackfilledPrometheus.StartAsync(
                Binaries.FindLatest("prometheus"),
                [
                    ("up", Generate(_ => 1)),
                    ("retired", Generate(minute => minute < 90 ? 1 : null)),
                    ("slow", Generate(minute => minute % 3 == 0 ? minute : null)),
                    ("batch", Generate(minute => minute % 60 is > 0 and < 35 ? 1 : null)),
                    ("""rare{pod="b"}""", Generate(minute => minute is > 110 and < 125 ? 1 : null)),
                    ("""load{pod="a"}""", Generate(minute => minute < 100 ? 9 : 1)),
                    ("""load{pod="gone"}""", Generate(minute => minute < 200 ? 1 : null)),
                    ("""idle{pod="a"}""", Generate(minute => minute < 100 ? 1 : 9)),
                    ("""phase{pod="a",phase="Running"}""", Generate(_ => 1)),
                    ("""phase{pod="a",phase="Failed"}""", Generate(_ => 0)),
                    ("""owner{pod="shop/a"}""", Generate(_ => 1)),
                    ("""requests{pod="a",code="200"}""", Generate(_ => 1)),
                    ("""requests{pod="a",code="500"}""", Generate(minute => minute < 90 ? 1 : null)),
                ],
                "global: {}",
                TestContext.Current.CancellationToken
            );

        public ValueTask DisposeAsync() => Server.DisposeAsync();

        private static int?[] Generate(Func<int, int?> getValue) =>
            [.. Enumerable.Range(0, PreviewCheckout.Minutes + 1).Select(minute => minute is > 150 and < 170 ? null : getValue(minute))];
    }
}
