using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Domains.Prometheus.Kubelets;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.OperatorKit.Running;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Distribution.Tests.Deploy;

/// <summary>The permissions in deploy/prometheus/kubelet.yaml are sufficient to maintain the kubelet Service.</summary>
public sealed class KubeletServiceTests
{
    private const string Namespace = "gitops-operator-system";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Kubelet_Service_endpoints_track_added_and_removed_nodes()
    {
        await using var world = await OperatorWorld.StartAsync();
        await ApplyAsync(world, "namespace.yaml");
        await ApplyAsync(world, "service-account.yaml");
        await ApplyAsync(world, "prometheus/kubelet.yaml");
        using var administrator = new Kubernetes(world.Api.ClientConfiguration());
        await MakeNodeAsync(administrator, "a", "10.0.0.1");
        await MakeNodeAsync(administrator, "b", "10.0.0.2");

        using var client = new Kubernetes(
            KubernetesClientConfiguration.BuildConfigFromConfigFile(await world.CreateKubeconfigAsync(Namespace, "gitops-operator"))
        );
        var time = new FakeTimeProvider();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var running = new KubeletService(
            client,
            new ObjectKey("kube-system", "kubelet"),
            Leadership.Unconditional,
            time,
            NullLogger<KubeletService>.Instance
        ).RunAsync(stop.Token);
        await UntilAsync("10.0.0.1 10.0.0.2");

        await administrator.CoreV1.DeleteNodeAsync("a", cancellationToken: Token);
        await MakeNodeAsync(administrator, "c", "10.0.0.3");
        time.Advance(KubeletService.Interval);
        await UntilAsync("10.0.0.2 10.0.0.3");

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        Task UntilAsync(string expected) =>
            OperatorWorld.UntilAsync(
                async () =>
                {
                    var endpoints = await administrator.CoreV1.ListNamespacedEndpointsAsync("kube-system", cancellationToken: Token);
                    var slices = await administrator.DiscoveryV1.ListNamespacedEndpointSliceAsync(
                        "kube-system",
                        labelSelector: "kubernetes.io/service-name=kubelet",
                        cancellationToken: Token
                    );
                    return expected == string.Join(' ', endpoints.Items.SelectMany(Addresses))
                        && expected
                            == string.Join(
                                ' ',
                                slices.Items.SelectMany(slice => slice.Endpoints).SelectMany(endpoint => endpoint.Addresses)
                            );
                },
                expected
            );
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Second_kubelet_Service_is_reported_with_the_command_that_deletes_it()
    {
        await using var world = await OperatorWorld.StartAsync();
        await ApplyAsync(world, "namespace.yaml");
        await ApplyAsync(world, "service-account.yaml");
        using var administrator = new Kubernetes(world.Api.ClientConfiguration());
        using var client = new Kubernetes(
            KubernetesClientConfiguration.BuildConfigFromConfigFile(await world.CreateKubeconfigAsync(Namespace, "gitops-operator"))
        );
        var own = new ObjectKey("kube-system", "kubelet");
        var service = new KubeletService(
            client,
            own,
            Leadership.Unconditional,
            new FakeTimeProvider(),
            NullLogger<KubeletService>.Instance
        );
        Assert.Contains("may not list Services", await service.FindDuplicateServiceWarningAsync(Token), StringComparison.Ordinal);

        await ApplyAsync(world, "prometheus/kubelet.yaml");
        await CreateAsync(own);
        await CreateAsync(new(Namespace, "in-another-namespace"));
        Assert.Null(await service.FindDuplicateServiceWarningAsync(Token));

        await CreateAsync(new("kube-system", "stack-kubelet"));
        Assert.EndsWith(
            "kubectl -n kube-system delete service stack-kubelet",
            await service.FindDuplicateServiceWarningAsync(Token),
            StringComparison.Ordinal
        );

        Task CreateAsync(ObjectKey key) =>
            administrator.CoreV1.CreateNamespacedServiceAsync(KubeletRendering.RenderService(key), key.Namespace, cancellationToken: Token);
    }

    [Fact]
    public async Task Operator_creates_the_kubelet_Service_if_it_is_configured()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await MakeNodeAsync(client, "a", "10.0.0.1");

        await world.StartOperatorAsync("kubelets", configure: configuration =>
        {
            var prometheus = configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single();
            prometheus.Enabled = true;
            prometheus.KubeletService = "kube-system/kubelet";
        });

        await OperatorWorld.UntilAsync(
            async () => (await client.CoreV1.ListNamespacedServiceAsync("kube-system", cancellationToken: Token)).Items.Count > 0,
            "the Service is there"
        );
    }

    private static IEnumerable<string> Addresses(V1Endpoints endpoints) =>
        endpoints.Subsets.SelectMany(subset => subset.Addresses).Select(address => address.Ip);

    private static Task<string> ApplyAsync(OperatorWorld world, string manifest) =>
        Kubectl.RunAsync(
            Token,
            [
                "--kubeconfig",
                world.Kubeconfig,
                .. manifest == "service-account.yaml" ? new[] { "-n", Namespace } : [],
                "apply",
                "-f",
                Checkout.File("deploy", manifest),
            ]
        );

    private static async Task MakeNodeAsync(Kubernetes client, string name, string address)
    {
        await client.CoreV1.CreateNodeAsync(new() { Metadata = new() { Name = name } }, cancellationToken: Token);
        var status = new { status = new { addresses = new[] { new { type = "InternalIP", address } } } };
        await client.CoreV1.PatchNodeStatusAsync(new V1Patch(status, V1Patch.PatchType.MergePatch), name, cancellationToken: Token);
    }
}
