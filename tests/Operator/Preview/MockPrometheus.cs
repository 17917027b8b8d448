using System.Collections.Concurrent;
using System.Text.Json;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Operator.Tests.Tenants;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Tests.Preview;

/// <summary>Serves the parts of the Prometheus API that an observation and a preview use.</summary>
internal sealed class MockPrometheus : IAsyncDisposable
{
    /// <summary>A label value that every query response contains, and that must never appear in a preview.</summary>
    public const string LabelValue = "customer-4711";

    private PodServer _server = null!;

    /// <summary>The number of series of each expression. Any other expression has no series.</summary>
    public Dictionary<string, int> Counts { get; } = [];

    /// <summary>The metrics that have series.</summary>
    public HashSet<string> Metrics { get; } = ["up"];

    /// <summary>The expressions and selectors of all queries.</summary>
    public ConcurrentQueue<string> Queries { get; } = [];

    /// <summary>Returns the HTTP status for an instant query.</summary>
    public Func<int> Status { get; set; } = () => StatusCodes.Status200OK;

    /// <summary>True to abort each connection instead of responding.</summary>
    public bool IsDown { get; set; }

    public int Port => _server.Port;

    public ServerAddress Address => new(new($"http://127.0.0.1:{Port}/"), null);

    public static async Task<MockPrometheus> StartAsync()
    {
        var mock = new MockPrometheus();
        mock._server = await PodServer.StartAsync(mock.RespondAsync);
        return mock;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private Task RespondAsync(HttpContext context)
    {
        if (IsDown)
        {
            context.Abort();
            return Task.CompletedTask;
        }

        object data = context.Request.Path.Value switch
        {
            "/api/v1/query" => Count(context),
            "/api/v1/label/__name__/values" => ListMetrics($"{context.Request.Query["match[]"]}"),
            _ => new
            {
                version = "3.5.3",
                yaml = "",
                reloadConfigSuccess = true,
                groups = Array.Empty<object>(),
            },
        };
        return context.Response.WriteAsync(JsonSerializer.Serialize(new { data, error = LabelValue }), context.RequestAborted);
    }

    private object Count(HttpContext context)
    {
        var expression = $"{context.Request.Query["query"]}"["count(".Length..^"\n)".Length];
        Queries.Enqueue(expression);
        context.Response.StatusCode = Status();
        var count = Counts.GetValueOrDefault(expression);
        var sample = new { metric = new { customer = LabelValue }, value = new object[] { 1, $"{count}" } };
        return new { result = Enumerable.Repeat(sample, Math.Min(count, 1)) };
    }

    private string[] ListMetrics(string selectors)
    {
        Queries.Enqueue(selectors);
        return [.. Metrics.Where(metric => selectors.Contains($"\"{metric}\"", StringComparison.Ordinal))];
    }
}
