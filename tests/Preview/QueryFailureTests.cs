namespace GitOpsOperator.Preview.Tests;

public sealed class QueryFailureTests : IAsyncLifetime
{
    private MockPrometheus _mock = null!;

    public async ValueTask InitializeAsync() => _mock = await MockPrometheus.StartAsync();

    public ValueTask DisposeAsync() => _mock.DisposeAsync();

    [Theory]
    [InlineData("api/v1", "failed", ReplayFailureKind.ServerError)]
    [InlineData("label", "failed", ReplayFailureKind.ServerError)]
    [InlineData("query=up", "proxy Series(): rpc error: code = Aborted", ReplayFailureKind.ServerError)]
    [InlineData("query=up", "query processing would load too many samples into memory", ReplayFailureKind.ResponseTooLarge)]
    [InlineData("query=count%28%7B", "failed", ReplayFailureKind.NotReplayed)]
    [InlineData("query=up", "found duplicate series for the match group", ReplayFailureKind.EvaluationError)]
    public async Task Status_422_blames_the_rule_only_if_the_server_is_healthy(string request, string error, ReplayFailureKind kind)
    {
        _mock.Intercept = context =>
            _mock.Requests.Last().Contains(request, StringComparison.Ordinal) ? FailAsync(context, 422, error) : null;

        var preview = await PreviewAsync();

        var history = preview.Rules[0].Latest.History;
        Assert.Equal(kind, history.Failure?.Kind);
        Assert.Equal(kind == ReplayFailureKind.ServerError, preview.ServerError is not null);
        Assert.Equal(kind == ReplayFailureKind.EvaluationError, !history.Warnings.IsEmpty);
    }

    [Theory, InlineData(422), InlineData(429), InlineData(502), InlineData(503), InlineData(504)]
    public async Task Single_failure_is_retried(int status)
    {
        _mock.Intercept = context => _mock.Requests.Count == 1 ? FailAsync(context, status, "failed") : null;

        Assert.All((await PreviewAsync()).Rules, rule => Assert.NotNull(rule.Latest.History.Firings));
    }

    [Theory, InlineData("864000"), InlineData("Fri, 01 Jan 2100 00:00:00 GMT")]
    public async Task Rate_limit_that_outlasts_the_time_limit_stops_all_queries(string retryAfter)
    {
        _mock.Intercept = context =>
        {
            context.Response.Headers.RetryAfter = retryAfter;
            return FailAsync(context, 429, "slow down");
        };

        Assert.Contains("429", (await PreviewAsync()).ServerError, StringComparison.Ordinal);
        Assert.Single(_mock.Requests);
    }

    private static Task FailAsync(HttpContext context, int status, string error)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsJsonAsync(new { error }, context.RequestAborted);
    }

    private Task<AlertPreview> PreviewAsync() =>
        RemotePreview.RunAsync($"http://127.0.0.1:{_mock.Port}", [], ["alert: A, expr: up == 0", "alert: B, expr: up > 1"]);
}
