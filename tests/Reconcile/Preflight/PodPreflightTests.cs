using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

public sealed class PodPreflightTests
{
    private const string MissingPermission = "pods is forbidden: User \"ci\" cannot create resource \"pods\"";

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, "admission webhook \"own\" denied the request", "MayFail")]
    [InlineData(HttpStatusCode.Forbidden, MissingPermission, "Skipped")]
    [InlineData(HttpStatusCode.Forbidden, "status unknown for quota: team", "Pending")]
    [InlineData(HttpStatusCode.InternalServerError, "failed calling webhook", "Pending")]
    public async Task Dry_run_without_a_verdict_neither_passes_nor_refuses_the_manifest(
        HttpStatusCode status,
        string message,
        string verdict
    )
    {
        var (rejection, problems) = await CheckAsync(status, message, CreateSet());

        Assert.Null(rejection);
        Assert.Equal(verdict, $"{Assert.Single(problems).Verdict}");
    }

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, "error looking up service account shop/metrics: not found", "ServiceAccount", "metrics")]
    [InlineData(HttpStatusCode.Forbidden, "no PriorityClass with name high was found", "PriorityClass", "high")]
    [InlineData(HttpStatusCode.NotFound, "namespaces \"shop\" not found", "Namespace", "shop")]
    public async Task Missing_prerequisite_refuses_the_manifest_unless_the_change_adds_it(
        HttpStatusCode status,
        string message,
        string kind,
        string name
    )
    {
        ProposedObjects Propose(string proposedName) =>
            ProposedObjects.None with
            {
                Prerequisites =
                [
                    new V1ConfigMap
                    {
                        Kind = kind,
                        Metadata = new() { Name = proposedName, NamespaceProperty = "shop" },
                    },
                ],
            };

        Assert.NotNull((await CheckAsync(status, message, CreateSet(), Propose("other"))).Rejection);
        var (rejection, problems) = await CheckAsync(status, message, CreateSet(), Propose(name));
        Assert.Null(rejection);
        Assert.Equal($"admission: the {kind} of this change is not applied yet", Assert.Single(problems).SkippedCheck);
    }

    [Theory]
    [InlineData("restricted", true)]
    [InlineData("baseline", false)]
    public async Task Proposed_Namespace_excuses_Pod_Security_only_with_another_level(string level, bool isRejected)
    {
        var manifest =
            $"apiVersion: v1\nkind: Namespace\nmetadata: {{name: shop, labels: {{pod-security.kubernetes.io/enforce: {level}}}}}";

        var check = await CheckAsync(
            HttpStatusCode.Forbidden,
            "violates PodSecurity \"restricted:latest\"",
            CreateSet(),
            ProposedObjects.None.With(Prerequisite.Read(manifest))
        );

        Assert.Equal(isRejected, check.Rejection is not null);
    }

    [Theory]
    [InlineData("pass", true)]
    [InlineData("password", false)]
    public async Task Proposed_Secret_must_have_the_referenced_key(string key, bool isMissing)
    {
        var manifest = $"apiVersion: v1\nkind: Secret\nmetadata: {{name: login, namespace: shop}}\nstringData: {{{key}: a}}";
        var set = CreateSet();
        set.Spec.Template.Spec = KubernetesYaml.Deserialize<V1PodSpec>(
            "volumes: [{secret: {secretName: login, items: [{key: password}]}}]"
        );

        var check = await CheckAsync(
            HttpStatusCode.Forbidden,
            MissingPermission,
            set,
            ProposedObjects.None.With(Prerequisite.Read(manifest))
        );

        Assert.Equal(isMissing, check.Problems.Exists(problem => problem.Verdict == PodVerdict.Fails));
    }

    [Fact]
    public async Task Limit_that_also_rejects_the_current_pod_refuses_the_manifest() =>
        Assert.Equal("write-refused", (await CheckAsync(HttpStatusCode.Forbidden, "maximum memory usage", CreateSet())).Rejection?.Rule.Id);

    [Theory]
    [InlineData("volumes: [{configMap: {name: exporter}}]")]
    [InlineData("volumes: [{projected: {sources: [{configMap: {name: exporter}}]}}]")]
    [InlineData("containers: [{envFrom: [{configMapRef: {name: exporter}}]}]")]
    [InlineData("initContainers: [{env: [{valueFrom: {configMapKeyRef: {name: exporter}}}]}]")]
    public async Task Missing_ConfigMap_is_found_without_the_permission_for_a_dry_run(string pod)
    {
        var set = CreateSet();
        set.Spec.Template.Spec = KubernetesYaml.Deserialize<V1PodSpec>(pod);

        var check = await CheckAsync(HttpStatusCode.Forbidden, MissingPermission, set);

        Assert.Equal([PodVerdict.Fails, PodVerdict.Skipped], check.Problems.Select(problem => problem.Verdict));
        Assert.EndsWith("missing ConfigMap exporter", check.Problems[0].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Slow_webhook_delays_one_call_and_its_verdict_holds_until_it_becomes_slower()
    {
        var (token, time, delay) = (TestContext.Current.CancellationToken, new FakeTimeProvider(), TimeSpan.FromSeconds(30));
        using var responses = new SemaphoreSlim(0);
        var results = new BackgroundResults<bool>(time, lifetime: TimeSpan.FromSeconds(10));
        Task<bool> RunAsync(TimeSpan? maxWait = null) =>
            results.GetAsync(
                "pod",
                () => responses.WaitAsync(Timeout.Infinite, token),
                maxWait ?? TimeSpan.FromSeconds(5),
                pendingValue: false,
                token
            );

        var first = RunAsync();
        time.Advance(delay / 2);
        Assert.False(await first);
        Assert.False(await RunAsync());
        responses.Release();
        Assert.True(await RunAsync(delay));

        time.Advance(delay);
        Assert.True(await RunAsync(TimeSpan.Zero));
        time.Advance(delay);
        Assert.False(await RunAsync());
    }

    private static async Task<(PodProblem? Rejection, List<PodProblem> Problems)> CheckAsync(
        HttpStatusCode status,
        string message,
        V1StatefulSet next,
        ProposedObjects? proposed = null
    )
    {
        using var client = new Kubernetes(new() { Host = "http://127.0.0.1" }, new FixedResponse(status, message));
        var surroundings = new Surroundings(client, "shop", new(TimeProvider.System)) { Proposed = proposed ?? ProposedObjects.None };
        var preflight = new PodPreflight(surroundings);
        var pod = new NewPod(next, _ => false);
        var problems = await preflight.ListProblemsAsync(
            new(new("test", "shop", "carts"), "carts-0", pod, "hash", []) { IsLastServing = false },
            currentPod: null
        );
        return (await preflight.FindRejectionAsync(new(pod, CreateSet())), [.. problems, .. surroundings.Gaps]);
    }

    private static V1StatefulSet CreateSet() =>
        KubernetesYaml.Deserialize<V1StatefulSet>("{metadata: {name: carts, namespace: shop}, spec: {template: {metadata: {}, spec: {}}}}");

    private sealed class FixedResponse(HttpStatusCode status, string message) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(
                request.Method == HttpMethod.Get
                    ? new(HttpStatusCode.NotFound) { Content = JsonContent.Create(new { details = new { name = "exporter" } }) }
                    : new HttpResponseMessage(status) { Content = JsonContent.Create(new { message }) }
            );
    }
}
