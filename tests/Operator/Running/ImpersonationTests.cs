using GitOpsOperator.OperatorKit.Deploy;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>With impersonation, a repository's manifests are limited to the permissions of the team's service account.</summary>
[Tier(Tier.Test)]
public sealed class ImpersonationTests
{
    private const string Operator = "gitops-operator-system";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_is_created_only_where_the_impersonated_account_has_permission()
    {
        await using var world = await OperatorWorld.StartAsync();
        await ApplyAsync("-k", Checkout.File("deploy"));
        await ApplyAsync("-f", world.Write("team.yaml", Team));
        world.Commit("elsewhere.yaml", _ =>
            world.Document.Replace("name: orders", "name: elsewhere\n  namespace: kube-public", StringComparison.Ordinal)
        );
        var host = await world.StartOperatorAsync(
            "tenant",
            await world.CreateKubeconfigAsync(Operator, "gitops-operator"),
            Operator,
            configure: configuration => configuration.Repositories[0].Impersonate = "default/deployer"
        );

        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count > 0,
            "the first member is started where the account may"
        );
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(Elsewhere() is { } report && $"{report}".Contains("default:deployer", StringComparison.Ordinal)),
            () => $"the refusal names the account: {Elsewhere()}"
        );
        Assert.Empty((await client.AppsV1.ListNamespacedStatefulSetAsync("kube-public", cancellationToken: Token)).Items);
        Assert.Empty((await client.CoreV1.ListNamespacedServiceAsync("kube-public", cancellationToken: Token)).Items);

        Task ApplyAsync(string option, string path) => Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", option, path);

        ClusterReport? Elsewhere() =>
            OperatorWorld.State(host).Clusters.Find("platform", new ClusterKey("etcd", "kube-public", "elsewhere"));
    }

    /// <summary>The setup from docs/multi-tenancy.md.</summary>
    private const string Team = """
        apiVersion: v1
        kind: ServiceAccount
        metadata:
          name: deployer
          namespace: default
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata:
          name: deployer
          namespace: default
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: ClusterRole
          name: gitops-operator
        subjects:
          - kind: ServiceAccount
            name: deployer
            namespace: default
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata:
          name: gitops-operator-impersonates
          namespace: default
        rules:
          - apiGroups: [""]
            resources: [serviceaccounts]
            resourceNames: [deployer]
            verbs: [impersonate]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata:
          name: gitops-operator-impersonates
          namespace: default
        roleRef:
          apiGroup: rbac.authorization.k8s.io
          kind: Role
          name: gitops-operator-impersonates
        subjects:
          - kind: ServiceAccount
            name: gitops-operator
            namespace: gitops-operator-system
        """;
}
