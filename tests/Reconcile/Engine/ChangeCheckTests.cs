using GitOpsOperator.Reconcile.Engine.Refusals;

namespace GitOpsOperator.Reconcile.Tests.Engine;

/// <summary>The checked change stores the ConfigMap "first", or the ConfigMap "second" if that write is refused.</summary>
public sealed class ChangeCheckTests : IDisposable
{
    private readonly AdmissionHandler _api = new();

    public void Dispose() => _api.Dispose();

    [Fact]
    public async Task Admitted_change_has_no_obstacle()
    {
        var result = await CheckAsync(podSpec: "{}");

        Assert.Empty(result.Refusals);
        Assert.Null(result.PodCheck);
        Assert.Equal(["pods", "first"], _api.DryRuns);
    }

    [Fact]
    public async Task Step_that_replaces_a_refused_step_is_checked_too()
    {
        _api.Failures["first"] = _api.Failures["second"] = HttpStatusCode.Forbidden;

        var result = await CheckAsync(podSpec: "{}");

        Assert.Equal(["ConfigMap/first", "ConfigMap/second"], result.Refusals.Select(refusal => refusal.Write!.Target));
        Assert.Null(result.PodCheck);
    }

    [Fact]
    public async Task Rejected_pod_refuses_the_manifest_before_any_write_is_checked()
    {
        _api.Failures["pods"] = HttpStatusCode.Forbidden;

        var result = await CheckAsync(podSpec: "{}");

        Assert.Equal(ReconcileBlockers.WriteRefused, result.PodCheck?.Rejection?.Kind);
        Assert.Equal(["pods"], _api.DryRuns);
    }

    [Fact]
    public async Task Missing_reference_of_the_new_pod_refuses_the_manifest()
    {
        var result = await CheckAsync(podSpec: "{volumes: [{configMap: {name: exporter}}]}");

        Assert.EndsWith("missing ConfigMap exporter", result.PodCheck?.Rejection?.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dry_run_without_a_result_holds_the_manifest_without_refusing_it()
    {
        _api.Failures["pods"] = HttpStatusCode.InternalServerError;

        var result = await CheckAsync(podSpec: "{}");

        Assert.NotNull(result.PodCheck?.Warning);
        Assert.Null(result.PodCheck.Rejection);
    }

    private static PlanForecast PlanNextStep(NumberLive live, Planner<NumberLive, NumberStep> planner) =>
        PlanForecast.CreateEmpty(NumberDomain.Cluster, source: "", commit: "", noun: "number") with
        {
            Trace = planner.Next(live).Decision is Decision<NumberStep>.Act(var step) ? [new(live, step)] : [],
        };

    private async Task<CheckResult> CheckAsync(string podSpec)
    {
        // The cache is never started, and the handler responds to every request of the client.
        var configuration = new KubernetesClientConfiguration { Host = "http://127.0.0.1" };
        using var connection = ApiConnection.Open(configuration, TimeSpan.FromHours(1), TimeProvider.System);
        using var client = new Kubernetes(configuration, _api);
        var cache = new KubernetesCache(connection, new("test"), new(), TimeProvider.System, NullLoggerFactory.Instance);
        var set = KubernetesYaml.Deserialize<V1StatefulSet>(
            $"metadata: {{name: world, namespace: default}}\nspec:\n  template:\n    metadata: {{}}\n    spec: {podSpec}"
        );
        var domain = new NumberDomain(
            new(client, cache, cache.Owner, Leadership.Unconditional, new(), TimeProvider.System, NullLoggerFactory.Instance)
        )
        {
            Observe = (_, _) => throw new InvalidOperationException("A check must not observe"),
            Execute = (_, _) => throw new InvalidOperationException("A check must not run a step"),
            Next = (_, _) => new Decision<NumberStep>.Act(new("first")),
            Meanwhile = _ => new Decision<NumberStep>.Act(new("second")),
            Simulate = PlanNextStep,
            Extend = planner =>
                planner with
                {
                    ListWrites = (_, step) =>
                        [new ObjectWrite.Store(V1ConfigMap.KubeKind, new() { Name = step.Sentence, NamespaceProperty = "default" })],
                    FindProposedPod = _ => new(new(set, _ => false), Current: null),
                },
        };
        var surroundings = new Surroundings(client, "default", new(TimeProvider.System));
        return await new ChangeCheck<NumberDesired, NumberLive, NumberStep>(
            domain.Runtime,
            new("1", "c0ffee"),
            new(0),
            surroundings
        ).RunAsync();
    }

    /// <summary>An API server without objects. Dry runs are identified by the last segment of their path.</summary>
    private sealed class AdmissionHandler : DelegatingHandler
    {
        public Dictionary<string, HttpStatusCode> Failures { get; } = [];

        public List<string> DryRuns { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var name = request.RequestUri!.Segments[^1];
            var status = HttpStatusCode.NotFound;
            if (request.Method != HttpMethod.Get)
            {
                DryRuns.Add(name);
                status = Failures.GetValueOrDefault(name, HttpStatusCode.OK);
            }

            var body = new { message = $"{name}: {status}", details = new { name } };
            return Task.FromResult(new HttpResponseMessage(status) { Content = JsonContent.Create(body), RequestMessage = request });
        }
    }
}
