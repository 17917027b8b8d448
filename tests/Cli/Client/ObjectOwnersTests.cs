using System.Net;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Cli.Tests.Client;

/// <summary>Commands can find the operator that manages a running cluster of any kind.</summary>
public sealed class ObjectOwnersTests
{
    private static readonly Dictionary<string, string> Pod = new() { ["app"] = "any" };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("etcd", "etcd", false)]
    [InlineData("prometheus", "prometheus", false)]
    [InlineData("prometheus-agent", "prometheusagent", false)]
    [InlineData("prometheus-agent", "prometheusagent", true)]
    public async Task Owning_operator_is_found_from_the_labels_of_the_cluster_objects(string application, string domain, bool onEachNode)
    {
        await using var api = await ApiServer.StartAsync(new ApiServerOptions(), Token);
        using var client = new Kubernetes(api.ClientConfiguration());
        await CreateAsync(client, application, onEachNode);
        var cluster = new ClusterKey(domain, "default", "main");

        var owners = await ObjectOwners.FindOperatorIdsAsync(client, "default", [cluster, cluster with { Name = "new" }], Token);

        Assert.Equal((cluster, "monitoring"), owners.Select(owner => (owner.Key, owner.Value)).Single());
    }

    [Fact]
    public async Task Owners_are_found_without_permission_to_list_DaemonSets()
    {
        await using var api = await ApiServer.StartAsync(new ApiServerOptions(), Token);
        using var client = new Kubernetes(api.ClientConfiguration(), new WithoutDaemonSets());
        await CreateAsync(client, "etcd", onEachNode: false);

        var owners = await ObjectOwners.FindOperatorIdsAsync(
            client,
            "default",
            [new("etcd", "another", "first"), new("etcd", "default", "main"), new("etcd", "default", "new")],
            Token
        );

        Assert.Equal("monitoring", Assert.Single(owners).Value);
    }

    private static async Task CreateAsync(Kubernetes client, string application, bool onEachNode)
    {
        await client.CoreV1.CreateNamespacedConfigMapAsync(
            new() { Metadata = new() { Name = "gitops-operator-monitoring-revisions" } },
            "default",
            cancellationToken: Token
        );
        var metadata = new V1ObjectMeta
        {
            Name = "main",
            Labels = new Dictionary<string, string>
            {
                [ObjectLabels.Owner] = new OwnerId("monitoring").Label,
                [ObjectLabels.Cluster] = "main",
                [ObjectLabels.Application] = application,
            },
        };
        var selector = new V1LabelSelector { MatchLabels = Pod };
        var template = new V1PodTemplateSpec
        {
            Metadata = new() { Labels = Pod },
            Spec = new() { Containers = [new() { Name = "main", Image = "example.com/main:1" }] },
        };
        if (onEachNode)
        {
            await client.AppsV1.CreateNamespacedDaemonSetAsync(
                new()
                {
                    Metadata = metadata,
                    Spec = new() { Selector = selector, Template = template },
                },
                "default",
                cancellationToken: Token
            );
        }
        else
        {
            await client.AppsV1.CreateNamespacedStatefulSetAsync(
                new()
                {
                    Metadata = metadata,
                    Spec = new()
                    {
                        Selector = selector,
                        Template = template,
                        ServiceName = "main",
                    },
                },
                "default",
                cancellationToken: Token
            );
        }
    }

    private sealed class WithoutDaemonSets : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath.EndsWith("/daemonsets", StringComparison.Ordinal)
                ? Task.FromResult(
                    new HttpResponseMessage(HttpStatusCode.Forbidden)
                    {
                        Content = new StringContent("daemonsets is forbidden"),
                        RequestMessage = request,
                    }
                )
                : base.SendAsync(request, cancellationToken);
    }
}
