using System.Net;
using System.Net.Http.Json;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Restarts;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Reconcile.Tests;

public sealed class PodPreflightTests
{
    private const string ExceededQuota = "pods \"a\" is forbidden: exceeded quota: small";
    private const string MissingPermission = "pods is forbidden: User \"ci\" cannot create resource \"pods\"";

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, ExceededQuota, false)]
    [InlineData(HttpStatusCode.Forbidden, "admission webhook \"own\" denied the request", false)]
    [InlineData(HttpStatusCode.Forbidden, MissingPermission, false)]
    [InlineData(HttpStatusCode.InternalServerError, "failed calling webhook", true)]
    public async Task Dry_run_without_a_verdict_never_passes(HttpStatusCode status, string message, bool isPending)
    {
        var check = await CheckAsync(status, message, CreateSet());

        Assert.Equal((null, isPending), (check!.Rejection, check.IsPending));
        Assert.Contains(message, check.Warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shop/metrics", false)]
    [InlineData("shop/metric", true)]
    public async Task Missing_ServiceAccount_is_rejected_unless_the_chart_renders_it(string rendered, bool isRejected)
    {
        const string Error = "error looking up service account shop/metrics: not found";
        using var client = new Kubernetes(new() { Host = "http://127.0.0.1" }, new FixedResponse(HttpStatusCode.Forbidden, Error));
        var preflight = new PodPreflight(client, TimeProvider.System, ProposedObjects.None with { ServiceAccounts = [rendered] });

        var check = await preflight.CheckManifestAsync(
            new(new(CreateSet(), _ => false), Current: null),
            TestContext.Current.CancellationToken
        );

        Assert.Equal(isRejected, check!.Rejection is not null);
    }

    [Fact]
    public async Task Limit_that_also_rejects_the_current_pod_refuses_the_manifest() =>
        Assert.Equal("write-refused", (await CheckAsync(HttpStatusCode.Forbidden, "maximum memory usage", CreateSet()))?.Rejection?.Rule);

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

        Assert.Matches("not checked.*missing ConfigMap exporter", check?.Warning);
    }

    [Fact]
    public async Task Missing_ConfigMap_does_not_hide_a_dry_run_without_a_response()
    {
        var set = CreateSet();
        set.Spec.Template.Spec = KubernetesYaml.Deserialize<V1PodSpec>("volumes: [{configMap: {name: exporter}}]");

        Assert.True((await CheckAsync(HttpStatusCode.InternalServerError, "failed calling webhook", set))?.IsPending);
    }

    [Fact]
    public async Task Slow_webhook_delays_one_call_and_its_verdict_holds_until_it_becomes_slower()
    {
        var (token, time, delay) = (TestContext.Current.CancellationToken, new FakeTimeProvider(), TimeSpan.FromSeconds(30));
        using var webhook = new SlowResponse();
        using var client = new Kubernetes(new() { Host = "http://127.0.0.1" }, webhook);
        var preflight = new PodPreflight(client, time);
        Task<PodCheck?> RunAsync(TimeSpan? maxWait = null) =>
            preflight.CheckManifestAsync(new(new(CreateSet(), _ => false), Current: null), token, maxWait);

        var first = RunAsync();
        time.Advance(delay / 2);
        Assert.True((await first)?.IsPending);
        Assert.True((await RunAsync())?.IsPending);
        webhook.Responses.Release();
        Assert.Null(await RunAsync(delay));

        time.Advance(delay);
        Assert.Null(await RunAsync(TimeSpan.Zero));
        time.Advance(delay);
        Assert.True((await RunAsync())?.IsPending);
    }

    private static async Task<PodCheck?> CheckAsync(HttpStatusCode status, string message, V1StatefulSet next)
    {
        var token = TestContext.Current.CancellationToken;
        using var client = new Kubernetes(new() { Host = "http://127.0.0.1" }, new FixedResponse(status, message));
        return await new PodPreflight(client, TimeProvider.System).CheckManifestAsync(new(new(next, _ => false), CreateSet()), token);
    }

    private static V1StatefulSet CreateSet() =>
        KubernetesYaml.Deserialize<V1StatefulSet>("{metadata: {name: carts, namespace: shop}, spec: {template: {metadata: {}, spec: {}}}}");

    private sealed class SlowResponse : DelegatingHandler
    {
        public SemaphoreSlim Responses { get; } = new(0);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Responses.WaitAsync(cancellationToken);
            return new(HttpStatusCode.Created) { Content = JsonContent.Create(new { }), RequestMessage = request };
        }
    }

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
