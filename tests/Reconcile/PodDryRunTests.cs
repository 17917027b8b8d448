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
    [InlineData(HttpStatusCode.Forbidden, ExceededQuota, "1Gi", null)]
    [InlineData(HttpStatusCode.Forbidden, ExceededQuota, "2Gi", PodDoubt.MayFail)]
    [InlineData(HttpStatusCode.Forbidden, "admission webhook \"own\" denied the request", "1Gi", PodDoubt.MayFail)]
    [InlineData(HttpStatusCode.Forbidden, MissingPermission, "1Gi", PodDoubt.NoPermission)]
    [InlineData(HttpStatusCode.InternalServerError, "failed calling webhook", "1Gi", PodDoubt.NoResponse)]
    public async Task Failed_dry_run_passes_only_if_the_pod_takes_over_an_equal_share_of_a_quota(
        HttpStatusCode status,
        string message,
        string memory,
        PodDoubt? doubt
    ) => Assert.Equal(doubt, (await CheckAsync(status, message, CreateSet(memory)))?.Doubt);

    [Fact]
    public async Task Missing_volume_is_found_without_the_permission_for_a_dry_run()
    {
        var set = CreateSet("1Gi");
        set.Spec.Template.Spec.Volumes =
        [
            new()
            {
                Name = "extra",
                ConfigMap = new() { Name = "exporter" },
            },
        ];

        var check = await CheckAsync(HttpStatusCode.Forbidden, MissingPermission, set);

        Assert.Equal(PodDoubt.MayFail, check?.Doubt);
        Assert.Matches("ConfigMap exporter.*not checked", check?.Warning);
    }

    private static async Task<PodCheck?> CheckAsync(HttpStatusCode status, string message, V1StatefulSet next)
    {
        var token = TestContext.Current.CancellationToken;
        await using var edits = await HandEdits.StartAsync(new("default"), token);
        using var client = new Kubernetes(new() { Host = "http://127.0.0.1" }, new FixedResponse(status, message));
        return await new PodDryRun(client, edits.View, TimeProvider.System).CheckAsync(next, CreateSet("1Gi"), token);
    }

    private static V1StatefulSet CreateSet(string memory) =>
        KubernetesYaml.Deserialize<V1StatefulSet>(
            $$"""
            metadata: {name: carts, namespace: shop}
            spec:
              template:
                metadata: {}
                spec:
                  containers: [{name: server}]
                  initContainers: [{name: sidecar, resources: {limits: {memory: {{memory}} } } }]
            """
        );

    private sealed class FixedResponse(HttpStatusCode status, string message) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(status) { Content = JsonContent.Create(new { message }) });
    }
}
