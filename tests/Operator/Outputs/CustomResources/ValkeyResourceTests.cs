using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Valkey;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.OperatorKit.Deploy;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Outputs.CustomResources;

/// <summary>Tests the Valkey custom resource, using an operator that has only the CRDs and permissions in deploy/.</summary>
[Tier(Tier.Long)]
public sealed class ValkeyResourceTests
{
    private const string Namespace = "gitops-operator-system";

    /// <summary>Uses numbers and booleans where the field table declares text. JSON is also valid YAML.</summary>
    private const string Spec = """
        {"size": 3, "version": "9.1.0", "storage": {"size": "8Gi"}, "resources": {"limits": {"cpu": 0.5, "memory": "1Gi"}},
         "config": {"timeout": 600, "maxmemory": "100mb"}, "tolerations": [{"operator": "Exists"}], "suspend": false}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Resource_shows_the_spec_as_written_and_a_manual_edit_is_reverted()
    {
        await using var world = await OperatorWorld.StartAsync();
        await InstallAsync(world);
        await StartOperatorAsync(world);
        await WaitForSpecAsync(world);

        await KubectlAsync(world, "patch", "valkey/carts", "--type=merge", "-p", """{"spec": {"config": {"timeout": 1}}}""");

        await WaitForSpecAsync(world);
    }

    [Fact]
    public async Task Operator_works_without_the_permissions_for_the_resource_and_creates_it_when_they_are_granted()
    {
        await using var world = await OperatorWorld.StartAsync();
        await InstallAsync(world);
        const string OnlySecrets = """{"rules": [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["*"]}]}""";
        await KubectlAsync(world, "patch", "clusterrole/gitops-operator-valkey", "--type=merge", "-p", OnlySecrets);

        var host = await StartOperatorAsync(world);

        await OperatorWorld.UntilReadyAsync(host);
        await OperatorWorld.UntilAsync(
            async () => (await KubectlAsync(world, "get", "statefulsets")).Contains("valkey-carts-0", StringComparison.Ordinal),
            "the first member is created"
        );
        var resources = host.Services.GetRequiredService<KubernetesCache>().Kinds.Single(kind => kind.Kind == "Valkey");
        Assert.Equal(TimeSpan.Zero, resources.Age?.Age);

        await KubectlAsync(world, "apply", "-f", Checkout.File("deploy", "valkey", "rbac.yaml"));
        await WaitForSpecAsync(world);
    }

    private static async Task InstallAsync(OperatorWorld world)
    {
        var deploy = await DeployCopy.WithAsync(world.Folder, ["valkey"], Token);
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "-k", deploy);
        world.Commit("carts.yaml", _ =>
            $"apiVersion: gitops-operator.dev/v1alpha1\nkind: Valkey\nmetadata:\n  name: carts\nspec: {Spec}\n"
        );
    }

    private static async Task<IHost> StartOperatorAsync(OperatorWorld world)
    {
        var kubeconfig = await world.CreateKubeconfigAsync(Namespace, "gitops-operator");
        return await world.StartOperatorAsync("valkey", kubeconfig, Namespace, configure: EnableValkey);
    }

    private static void EnableValkey(OperatorConfiguration configuration) =>
        configuration.Modules.Select(module => module.Options?.Values).OfType<ValkeyOptions>().Single().Enabled = true;

    private static Task<string> WaitForSpecAsync(OperatorWorld world) =>
        Eventually.ReturnsAsync(
            () => KubectlAsync(world, "get", "valkey/carts", "--ignore-not-found", "-o", "jsonpath={.spec}"),
            spec => spec.Length > 0 && JsonNode.DeepEquals(JsonNode.Parse(spec), JsonNode.Parse(Spec)),
            spec => $"the spec is {spec}",
            Token
        );

    private static Task<string> KubectlAsync(OperatorWorld world, params string[] arguments) =>
        Kubectl.RunAsync(Token, ["--kubeconfig", world.Kubeconfig, "--namespace", "default", .. arguments]);
}
