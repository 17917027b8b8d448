using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.OperatorKit.Deploy;
using GitOpsOperator.OperatorKit.Tools;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Operator.Tests.Outputs.CustomResources;

/// <summary>Tests the custom resources that represent clusters, using a running operator and the CRD in deploy/.</summary>
[Tier(Tier.Long)]
public sealed class CustomResourceTests
{
    private const string Cluster = "etcdcluster/orders";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Custom_resource_shows_the_spec_from_Git_and_the_cluster_status()
    {
        await using var world = await DefinedAsync();
        await world.StartOperatorAsync("shown");
        await WaitForResourceAsync(world, resource => resource["status"]?["phase"]?.GetValue<string>() == "Progressing");

        var resource = await ReadAsync(world);
        Assert.Equal(
            (3, "3.5.16", "1Gi"),
            (
                resource["spec"]!["size"]!.GetValue<int>(),
                resource["spec"]!["version"]!.GetValue<string>(),
                resource["spec"]!["storage"]!["size"]!.GetValue<string>()
            )
        );
        Assert.Equal(world.Head, resource["status"]!["revision"]!.GetValue<string>());
        Assert.Null(resource["metadata"]!["ownerReferences"]);
        var conditions = resource["status"]!["conditions"]!
            .AsArray()
            .Select(condition => condition!.AsObject())
            .ToDictionary(condition => condition["type"]!.GetValue<string>());
        Assert.Superset(new HashSet<string> { "Ready", "Progressing", "Degraded", "Drifted" }, conditions.Keys.ToHashSet());
        Assert.Equal(("False", "True", "Unknown"), (Status("Ready"), Status("Progressing"), Status("Drifted")));
        Assert.All(conditions.Values, condition =>
        {
            // The reason and the timestamp must use the formats that Kubernetes requires for conditions.
            Assert.Matches("^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$", condition["reason"]!.GetValue<string>());
            Assert.Equal(1, condition["observedGeneration"]!.GetValue<int>());
            Assert.Matches(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$", condition["lastTransitionTime"]!.GetValue<string>());
        });

        var table = (await KubectlAsync(world, "get", "etcdclusters"))
            .Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToList();
        Assert.Equal(["NAME", "SIZE", "READY", "VERSION", "PHASE", "REVISION", "BACKUP", "AGE"], table[0]);
        Assert.Equal(["orders", "3", "0", "Progressing", world.Head], table[1][..^1]);

        string Status(string type) => conditions[type]["status"]!.GetValue<string>();
    }

    [Fact]
    public async Task Status_command_falls_back_to_the_stored_status_if_the_operator_is_down()
    {
        await using var world = await DefinedAsync();
        var host = await world.StartOperatorAsync("gone");
        await WaitForResourceAsync(world, resource => resource["status"]?["phase"]?.GetValue<string>() == "Progressing");
        await world.StopOperatorAsync(host);

        var (code, text) = await Programs.RunAsync(
            Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
            ["status", "--operator", "default/default", "--kubeconfig", world.Kubeconfig],
            "",
            Token
        );

        Assert.Equal(2, code);
        Assert.Contains("may be out of date", text, StringComparison.Ordinal);
        Assert.Matches(@"(?m)^etcd/orders +[A-Z][a-z]+ +\d\w+ ago +\S", text);
    }

    [Fact]
    public async Task Rejected_manifest_is_reported_in_the_resource_Events_status_branch_and_web_UI()
    {
        const string Location = "orders.yaml:7:12";
        await using var world = await DefinedAsync();
        var host = await world.StartOperatorAsync("refusing", writeBack: true);
        await WaitForResourceAsync(world, resource => $"{Accepted(resource)?["status"]}" == "True");

        world.Commit("orders.yaml", text => text.Replace("3.5.16", "banana", StringComparison.Ordinal));

        await WaitForResourceAsync(world, resource => $"{Accepted(resource)?["status"]}" == "False");
        Assert.Contains(Location, $"{Accepted(await ReadAsync(world))!["message"]}", StringComparison.Ordinal);
        await Eventually.ReturnsAsync(
            () => KubectlAsync(world, "get", "events"),
            events => Regex.IsMatch(events, $"Warning +DocumentUnusable .+{Location}"),
            events => events,
            Token
        );
        await Eventually.TrueAsync(
            () => world.StatusFile("status/default/orders.yaml")?.Contains(Location, StringComparison.Ordinal) == true,
            "the status in git has the finding",
            Token
        );
        Assert.Contains(Location, (await OperatorWorld.QueryAsync(host, "/clusters/etcd/default/orders")).Text, StringComparison.Ordinal);

        static JsonNode? Accepted(JsonNode resource) =>
            resource["status"]?["conditions"]?.AsArray().FirstOrDefault(condition => $"{condition!["type"]}" == "Accepted");
    }

    [Fact]
    public async Task Manual_edit_is_reverted_and_reported_without_changing_the_cluster()
    {
        await using var world = await DefinedAsync();
        var host = await world.StartOperatorAsync("edited", writeBack: true);
        await WaitForResourceAsync(world, resource => resource["status"] is not null);

        await KubectlAsync(world, "patch", Cluster, "--type=merge", "-p", """{"spec": {"size": 7}}""");
        await WaitForResourceAsync(world, resource => resource["spec"]!["size"]!.GetValue<int>() == 3);
        await OperatorWorld.UntilAsync(
            async () =>
                (await KubectlAsync(world, "get", "events", "-o", "jsonpath={.items[*].message}")).Contains(
                    "EtcdCluster/orders spec.size: reverted from 7 to 3 (changed by kubectl-patch",
                    StringComparison.Ordinal
                ),
            "the edit is told"
        );
        await OperatorWorld.UntilAsync(
            () =>
                Task.FromResult(
                    world.StatusFile("drift/default/orders.yaml") is { } drift
                        && drift.Contains("EtcdCluster/orders", StringComparison.Ordinal)
                ),
            "the edit is in git"
        );
        var (_, html) = await OperatorWorld.QueryAsync(host, "/clusters/etcd/default/orders");
        Assert.Matches("(?s)id=\"drift\".*EtcdCluster/orders.*spec.size.*kubectl-patch.*<h2>Events", html);

        // Removing a field must also be reverted, although the removal leaves no field manager to report.
        await KubectlAsync(world, "patch", Cluster, "--type=json", "-p", """[{"op": "remove", "path": "/spec/image"}]""");
        await WaitForResourceAsync(world, resource => resource["spec"]!["image"] is not null);
        Assert.Equal("3.5.16", (await ReadAsync(world))["spec"]!["version"]!.GetValue<string>());
    }

    [Fact]
    public async Task Commit_updates_the_resource_and_is_not_reported_as_a_manual_edit()
    {
        await using var world = await DefinedAsync();
        await world.StartOperatorAsync("moved");
        await WaitForResourceAsync(world, resource => resource["status"] is not null);
        world.Commit("orders.yaml", text => text.Replace("size: 3", "size: 5", StringComparison.Ordinal));
        await WaitForResourceAsync(world, resource =>
            resource["spec"]!["size"]!.GetValue<int>() == 5
            && resource["status"]!["revision"]!.GetValue<string>() == world.Head
            && resource["status"]!["observedGeneration"]!.GetValue<int>() == 2
        );
        Assert.DoesNotContain(
            "reverted",
            await KubectlAsync(world, "get", "events", "-o", "jsonpath={.items[*].message}"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Resource_is_orphaned_with_its_manifest_removed_and_deleted_with_its_cluster()
    {
        await using var world = await DefinedAsync();
        world.Commit("other.yaml", _ => "# A repository without any file would be taken for an accident.\n");
        await world.StartOperatorAsync("orphaned");
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count == 1,
            "the first member is started"
        );
        await WaitForResourceAsync(world, resource => resource["status"] is not null);
        world.Commit("orders.yaml", _ => "");
        await WaitForResourceAsync(world, resource => resource["status"]!["phase"]!.GetValue<string>() == "Orphaned");
        Assert.Equal(3, (await ReadAsync(world))["spec"]!["size"]!.GetValue<int>());

        await client.AppsV1.DeleteNamespacedStatefulSetAsync("orders-0", "default", cancellationToken: Token);
        await OperatorWorld.UntilAsync(
            async () => (await KubectlAsync(world, "get", "etcdclusters", "-o", "name")).Trim().Length == 0,
            "the object goes"
        );
    }

    [Fact]
    public async Task Deleting_the_CRD_leaves_the_cluster_intact_and_reapplying_restores_the_resource()
    {
        await using var world = await DefinedAsync();
        var host = await world.StartOperatorAsync("undefined");
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await WaitForResourceAsync(world, resource => resource["status"] is not null);
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count == 1,
            "the first member is started"
        );
        var before = (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Single().Metadata;

        await KubectlAsync(world, "delete", "-f", Checkout.File("deploy", "definitions.yaml"));
        world.Commit("orders.yaml", text => text.Replace("size: 3", "size: 5", StringComparison.Ordinal));
        await OperatorWorld.UntilAsync(
            () =>
                Task.FromResult(
                    OperatorWorld.State(host).Clusters.ListByRepository("platform").Single()
                        is { Revision: var taken, Desired: "5 members, etcd 3.5.16" }
                        && taken == world.Head
                ),
            "the commit is taken over"
        );
        await OperatorWorld.UntilReadyAsync(host);
        Assert.Equal(
            before.Uid,
            (await client.AppsV1.ReadNamespacedStatefulSetAsync("orders-0", "default", cancellationToken: Token)).Metadata.Uid
        );

        // A running operator checks for the CRD only every few minutes, so restart it to detect the CRD immediately.
        await world.StopOperatorAsync(host);
        await KubectlAsync(world, "apply", "-f", Checkout.File("deploy", "definitions.yaml"));
        await world.StartOperatorAsync("defined-again");
        await WaitForResourceAsync(world, resource => resource["spec"]!["size"]!.GetValue<int>() == 5);
    }

    [Fact]
    public async Task Resource_owned_by_another_operator_is_not_modified()
    {
        await using var world = await DefinedAsync();
        await KubectlAsync(
            world,
            "apply",
            "-f",
            world.Write(
                "theirs.json",
                """
                {"apiVersion": "gitops-operator.dev/v1alpha1", "kind": "EtcdCluster",
                 "metadata": {"name": "orders", "labels": {"gitops-operator.dev/owner": "another"}},
                 "spec": {"size": 1, "version": "3.4.23", "storage": {"ephemeral": true} } }
                """
            )
        );
        var before = (await ReadAsync(world))["metadata"]!["resourceVersion"]!.GetValue<string>();
        await world.StartOperatorAsync("neighbour");
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count == 1,
            "the cluster itself is begun"
        );
        await OperatorWorld.UntilAsync(async () => (await KubectlAsync(world, "get", "events", "-o", "name")).Length > 0, "steps are told");
        await Task.Delay(TimeSpan.FromSeconds(2), Token);
        Assert.Equal(before, (await ReadAsync(world))["metadata"]!["resourceVersion"]!.GetValue<string>());
    }

    [Fact]
    public async Task Manually_created_resource_is_unmanaged_until_its_manifest_is_committed()
    {
        const string Payments = "etcdcluster/payments";
        await using var world = await DefinedAsync();
        await world.StartOperatorAsync("by-hand");
        await WaitForResourceAsync(world, resource => resource["status"] is not null);

        // Users often start by copying an existing resource, including its labels and annotations.
        var copy = await ReadAsync(world);
        copy["metadata"] = new JsonObject
        {
            ["name"] = "payments",
            ["labels"] = copy["metadata"]!["labels"]!.DeepClone(),
            ["annotations"] = copy["metadata"]!["annotations"]!.DeepClone(),
        };
        copy["spec"]!["size"] = 5;
        copy["spec"]!["grace"] = "5m";
        copy.AsObject().Remove("status");
        await KubectlAsync(world, "create", "-f", world.Write("payments.json", copy.ToJsonString()));
        await KubectlAsync(world, "wait", "--for=jsonpath={.status.phase}=Unmanaged", TestWaitLimit.Argument, Payments);
        var rejected = JsonNode.Parse(await KubectlAsync(world, "get", Payments, "-o", "json"))!;
        var conditions = rejected["status"]!["conditions"]!.AsArray();
        var ready = conditions[0]!;
        Assert.Equal("Stalled True", $"{conditions[1]!["type"]} {conditions[1]!["status"]}");
        Assert.Equal(
            ("Ready", "False", "NotFromGit"),
            (ready["type"]!.GetValue<string>(), ready["status"]!.GetValue<string>(), ready["reason"]!.GetValue<string>())
        );
        Assert.Contains($"to {world.RepositoryUrl}. Otherwise, delete", ready["message"]!.GetValue<string>(), StringComparison.Ordinal);
        Assert.True(JsonNode.DeepEquals(copy["spec"], rejected["spec"]));

        world.Commit("payments.yaml", _ => world.Document.Replace("orders", "payments", StringComparison.Ordinal));
        await KubectlAsync(world, "wait", "--for=jsonpath={.status.phase}=Progressing", TestWaitLimit.Argument, Payments);
        var resource = JsonNode.Parse(await KubectlAsync(world, "get", Payments, "-o", "json"))!;
        Assert.Equal((3, null), (resource["spec"]!["size"]!.GetValue<int>(), resource["spec"]!["grace"]));
        Assert.Equal(rejected["metadata"]!["uid"]!.GetValue<string>(), resource["metadata"]!["uid"]!.GetValue<string>());
        Assert.DoesNotContain(
            "reverted",
            await KubectlAsync(world, "get", "events", "-o", "jsonpath={.items[*].message}"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task CRD_accepts_and_preserves_every_manifest_field()
    {
        await using var world = await DefinedAsync();
        var state = new ManifestReader(Modules.AllKinds).Read([
            new("everything.yaml", "0", System.Text.Encoding.UTF8.GetBytes(EtcdManifestWithEverything.Text)),
        ]);
        var spec = EtcdSpecFields.Write(((EtcdClusterManifest)state.Manifests.Single()).Spec);
        var file = world.Write(
            "everything.json",
            $$"""{"apiVersion": "gitops-operator.dev/v1alpha1", "kind": "EtcdCluster", "metadata": {"name": "everything"}, "spec": """
                + $$"""{{spec}} }"""
        );
        await KubectlAsync(world, "create", "--validate=strict", "-f", file);
        Assert.True(
            JsonNode.DeepEquals(
                JsonNode.Parse(spec),
                JsonNode.Parse(await KubectlAsync(world, "get", "etcdcluster/everything", "-o", "json"))!["spec"]
            )
        );
    }

    private static async Task<OperatorWorld> DefinedAsync()
    {
        var world = await OperatorWorld.StartAsync();
        await KubectlAsync(world, "apply", "-f", Checkout.File("deploy", "definitions.yaml"));
        return world;
    }

    private static Task<string> KubectlAsync(OperatorWorld world, params string[] arguments) =>
        Kubectl.RunAsync(Token, ["--kubeconfig", world.Kubeconfig, "--namespace", "default", .. arguments]);

    private static async Task<JsonNode> ReadAsync(OperatorWorld world) =>
        JsonNode.Parse(await KubectlAsync(world, "get", Cluster, "-o", "json"))!;

    private static async Task WaitForResourceAsync(OperatorWorld world, Func<JsonNode, bool> condition)
    {
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var last = "not there";
        await OperatorWorld.UntilAsync(
            async () =>
            {
                try
                {
                    var resource = JsonNode.Parse(
                        (
                            (System.Text.Json.JsonElement)
                                await client.CustomObjects.GetNamespacedCustomObjectAsync(
                                    "gitops-operator.dev",
                                    "v1alpha1",
                                    "default",
                                    "etcdclusters",
                                    "orders",
                                    Token
                                )
                        ).GetRawText()
                    )!;
                    last = resource.ToJsonString();
                    return condition(resource);
                }
                catch (k8s.Autorest.HttpOperationException absent) when (absent.Response.StatusCode == System.Net.HttpStatusCode.NotFound)
                {
                    return false;
                }
            },
            () => $"it is shown so; last seen: {last}"
        );
    }
}
