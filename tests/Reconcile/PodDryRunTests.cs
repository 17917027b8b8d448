using System.Net;
using System.Net.Http.Json;
using GitOpsOperator.Reconcile.Writing;
using GitOpsOperator.TestKit.Drift;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Tests;

public sealed class PodDryRunTests
{
    private const string ExceededQuota = "pods \"a\" is forbidden: exceeded quota: small";
    private const string MissingPermission = "pods is forbidden: User \"ci\" cannot create resource \"pods\"";

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, ExceededQuota, PodDoubt.MayFail)]
    [InlineData(HttpStatusCode.Forbidden, "admission webhook \"own\" denied the request", PodDoubt.MayFail)]
    [InlineData(HttpStatusCode.Forbidden, MissingPermission, PodDoubt.NoPermission)]
    [InlineData(HttpStatusCode.InternalServerError, "failed calling webhook", PodDoubt.NoResponse)]
    public async Task Dry_run_without_a_verdict_never_passes(HttpStatusCode status, string message, PodDoubt doubt) =>
        Assert.Equal(doubt, (await CheckAsync(status, message, CreateSet()))?.Doubt);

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

        Assert.Equal(PodDoubt.MayFail, check?.Doubt);
        Assert.Matches("ConfigMap exporter.*not checked", check?.Warning);
    }

    [Fact]
    public async Task Missing_ConfigMap_does_not_hide_a_dry_run_without_a_response()
    {
        var set = CreateSet();
        set.Spec.Template.Spec = KubernetesYaml.Deserialize<V1PodSpec>("volumes: [{configMap: {name: exporter}}]");

        Assert.Equal(PodDoubt.NoResponse, (await CheckAsync(HttpStatusCode.InternalServerError, "failed calling webhook", set))?.Doubt);
    }

    private static async Task<PodCheck?> CheckAsync(HttpStatusCode status, string message, V1StatefulSet next)
    {
        var token = TestContext.Current.CancellationToken;
        await using var edits = await HandEdits.StartAsync(new("default"), token);
        using var client = new Kubernetes(new() { Host = "http://127.0.0.1" }, new FixedResponse(status, message));
        return await new PodDryRun(client, edits.View, TimeProvider.System).CheckAsync(next, CreateSet(), token);
    }

    private static V1StatefulSet CreateSet() =>
        KubernetesYaml.Deserialize<V1StatefulSet>("{metadata: {name: carts, namespace: shop}, spec: {template: {metadata: {}, spec: {}}}}");

    private sealed class FixedResponse(HttpStatusCode status, string message) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(status) { Content = JsonContent.Create(new { message }) });
    }
}
