using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.OperatorKit.Running;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.OperatorKit.Previews;

/// <summary>Serves the parts of the Prometheus API that an observation and a preview use.</summary>
internal sealed class MockPrometheus : IAsyncDisposable
{
    /// <summary>A label value that every query response contains, and that must never appear in a preview.</summary>
    public const string LabelValue = "customer-4711";

    private PodServer _server = null!;

    /// <summary>The number of series of each expression, at the last ten steps of a query. Any other expression has no series.</summary>
    public Dictionary<string, int> Counts { get; } = [];

    /// <summary>The metrics that have series.</summary>
    public HashSet<string> Metrics { get; } = ["up"];

    /// <summary>The expressions and selectors of all queries, except for the searches for gaps.</summary>
    public ConcurrentQueue<string> Queries { get; } = [];

    /// <summary>Returns the HTTP status for a query.</summary>
    public Func<int> Status { get; set; } = () => StatusCodes.Status200OK;

    /// <summary>Can respond to a request instead of the mock. Returns null for the normal response.</summary>
    public Func<HttpContext, Task?> Intercept { get; set; } = _ => null;

    /// <summary>True to abort each connection instead of responding.</summary>
    public bool IsDown { get; set; }

    public ConcurrentQueue<string> Requests { get; } = [];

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

        var request = context.Request;
        Requests.Enqueue(
            $"{request.Method} {request.Path}{request.QueryString} {request.Headers.Authorization} {request.Headers["X-Scope-OrgID"]}"
        );
        if (Intercept(context) is { } response)
        {
            return response;
        }

        object data = $"{request.Path}".Replace("/prefix", "", StringComparison.Ordinal) switch
        {
            "/api/v1/query_range" => QueryRange(context),
            "/api/v1/query" => QueryInstant(context),
            "/api/v1/targets" => new { activeTargets = Array.Empty<object>(), droppedTargets = Array.Empty<object>() },
            "/api/v1/label/__name__/values" => ListMetrics($"{context.Request.Query["match[]"]}"),
            _ => new
            {
                version = "3.5.3",
                yaml = "",
                reloadConfigSuccess = true,
                groups = Array.Empty<object>(),
            },
        };
        var errorType = context.Response.StatusCode == StatusCodes.Status503ServiceUnavailable ? "timeout" : null;
        return context.Response.WriteAsync(
            JsonSerializer.Serialize(
                new
                {
                    data,
                    errorType,
                    error = LabelValue,
                }
            ),
            context.RequestAborted
        );
    }

    private object QueryInstant(HttpContext context)
    {
        Queries.Enqueue($"{context.Request.Query["query"]}");
        context.Response.StatusCode = Status();
        return new { result = Array.Empty<object>() };
    }

    private object QueryRange(HttpContext context)
    {
        var expression = $"{context.Request.Query["query"]}";
        var (start, end, step) = (Read("start"), Read("end"), Read("step"));
        var values = Enumerable.Range(0, (int)((end - start) / step) + 1).Select(index => new object[] { start + (index * step), "1" });
        if (expression.StartsWith("count(", StringComparison.Ordinal))
        {
            return new { result = new[] { new { values } } };
        }

        Queries.Enqueue(expression);
        context.Response.StatusCode = Status();
        return new
        {
            result = Enumerable
                .Range(0, Counts.GetValueOrDefault(expression))
                .Select(id => new { metric = new { customer = $"{LabelValue}-{id}" }, values = values.TakeLast(10) }),
        };

        decimal Read(string name) => decimal.Parse($"{context.Request.Query[name]}", CultureInfo.InvariantCulture);
    }

    private string[] ListMetrics(string selectors)
    {
        Queries.Enqueue(selectors);
        return
        [
            .. Metrics.Where(metric => selectors.Split('{')[0] == metric || selectors.Contains($"\"{metric}\"", StringComparison.Ordinal)),
        ];
    }
}
