using GitOpsOperator.Domains.Prometheus.Kubelets;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sandbox.Api;
using k8s;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Kubelets;

/// <summary>Tests the kubelet Service in a cluster where prometheus-operator has left objects behind or still updates them.</summary>
public sealed class KubeletServiceTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Kubelet_Service_is_taken_over_only_after_the_other_operator_stops_writing()
    {
        await using var api = await ApiServer.StartAsync(new ApiServerOptions(), Token);
        using var client = new Kubernetes(api.ClientConfiguration());
        var time = new FakeTimeProvider();
        var service = new KubeletService(
            client,
            new("kube-system", "kubelet"),
            Leadership.Unconditional,
            time,
            NullLogger<KubeletService>.Instance
        );
        Assert.Contains("not updated", await service.SyncAndReturnWarningAsync(Token), StringComparison.Ordinal);

        await client.CoreV1.CreateNodeAsync(new() { Metadata = new() { Name = "a" } }, cancellationToken: Token);
        await client.CoreV1.PatchNodeStatusAsync(
            new V1Patch(
                new { status = new { addresses = new[] { new { type = "InternalIP", address = "10.0.0.1" } } } },
                V1Patch.PatchType.MergePatch
            ),
            "a",
            cancellationToken: Token
        );
        await client.DiscoveryV1.CreateNamespacedEndpointSliceAsync(
            new()
            {
                Metadata = new()
                {
                    Name = "kubelet-x7f2p",
                    Labels = new Dictionary<string, string>
                    {
                        ["kubernetes.io/service-name"] = "kubelet",
                        ["endpointslice.kubernetes.io/managed-by"] = "prometheus-operator",
                    },
                },
                AddressType = "IPv4",
                Endpoints = [new() { Addresses = ["10.0.0.1"] }, new() { Addresses = ["10.0.0.99"] }],
            },
            "kube-system",
            cancellationToken: Token
        );

        Assert.Null(await service.SyncAndReturnWarningAsync(Token));
        Assert.Equal(["kubelet-ipv4-0"], await SlicesAsync());

        // The other operator writes its labels again.
        await LabelAsync("prometheus-operator");
        time.Advance(TimeSpan.FromMinutes(11));
        Assert.Contains("--kubelet-service", await service.SyncAndReturnWarningAsync(Token), StringComparison.Ordinal);
        Assert.Equal("prometheus-operator", await ManagerAsync());

        // After the other operator is removed, the labels are no longer overwritten.
        time.Advance(TimeSpan.FromMinutes(11));
        Assert.Null(await service.SyncAndReturnWarningAsync(Token));
        Assert.Equal("gitops-operator", await ManagerAsync());

        async Task<IEnumerable<string>> SlicesAsync() =>
            (await client.DiscoveryV1.ListNamespacedEndpointSliceAsync("kube-system", cancellationToken: Token)).Items.Select(slice =>
                slice.Metadata.Name
            );

        async Task<string> ManagerAsync() =>
            (await client.CoreV1.ReadNamespacedServiceAsync("kubelet", "kube-system", cancellationToken: Token)).GetLabel(
                "app.kubernetes.io/managed-by"
            );

        Task LabelAsync(string manager) =>
            client.CoreV1.PatchNamespacedServiceAsync(
                new V1Patch(
                    new { metadata = new { labels = new Dictionary<string, string> { ["app.kubernetes.io/managed-by"] = manager } } },
                    V1Patch.PatchType.MergePatch
                ),
                "kubelet",
                "kube-system",
                cancellationToken: Token
            );
    }
}
