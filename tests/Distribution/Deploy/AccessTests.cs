using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Operator.Outputs.Metrics;
using GitOpsOperator.OperatorKit.Running;
using GitOpsOperator.Specs.Findings;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Distribution.Tests.Deploy;

/// <summary>Runs the operator and other service accounts with RBAC enforced. The operator has only the roles in deploy/.</summary>
public sealed class AccessTests
{
    private const string Namespace = "gitops-operator-system";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Operator_can_create_a_cluster_with_the_shipped_RBAC_rules()
    {
        await using var world = await OperatorWorld.StartAsync();
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "-k", Checkout.File("deploy"));
        var kubeconfig = await world.CreateKubeconfigAsync(Namespace, "gitops-operator");
        var host = await world.StartOperatorAsync("restricted", kubeconfig, Namespace);
        await OperatorWorld.UntilReadyAsync(host);

        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count > 0,
            "the first member is started"
        );

        var unused = await Kubectl.RunAsync(
            Token,
            "--kubeconfig",
            world.Kubeconfig,
            "get",
            "--raw",
            $"/sandbox/unused-rules/{Namespace}/gitops-operator"
        );
        TestContext.Current.TestOutputHelper?.WriteLine(unused);
        Assert.Contains("delete persistentvolumeclaims", unused, StringComparison.Ordinal);
        Assert.DoesNotContain("list pods", unused, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Namespace_scoped_operator_creates_a_cluster_without_forbidden_requests()
    {
        await using var world = await OperatorWorld.StartAsync();
        var deploy = await DeployCopy.WithAsync(world.Folder, ["prometheus", "namespaced"], Token);
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "-k", deploy);
        foreach (var @namespace in (string[])["default", "kube-public"])
        {
            await Kubectl.RunAsync(
                Token,
                "--kubeconfig",
                world.Kubeconfig,
                "-n",
                @namespace,
                "apply",
                "-f",
                Path.Combine(deploy, "namespaced", "access.yaml"),
                "-f",
                Path.Combine(deploy, "namespaced", "access-prometheus.yaml")
            );
        }

        world.Commit("elsewhere.yaml", _ =>
            "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: elsewhere, namespace: "
            + "kube-system}\nspec: {size: 1, version: 3.5.16, storage: {size: 1Gi}}\n"
        );
        var kubeconfig = await world.CreateKubeconfigAsync(Namespace, "gitops-operator");
        var calls = new ConcurrentDictionary<string, int>();
        using var listener = RefusedCalls(calls);
        var host = await world.StartOperatorAsync("restricted", kubeconfig, Namespace, configure: configuration =>
        {
            configuration.Namespaces = ["default", "kube-public"];
            var prometheus = configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single();
            prometheus.Enabled = prometheus.ObjectsFromCluster = true;
        });
        await OperatorWorld.UntilReadyAsync(host);

        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await OperatorWorld.UntilAsync(
            async () => (await client.AppsV1.ListNamespacedStatefulSetAsync("default", cancellationToken: Token)).Items.Count > 0,
            "the first member is started"
        );
        await OperatorWorld.UntilAsync(
            async () =>
                (
                    await client.CustomObjects.ListNamespacedCustomObjectAsync<CustomObjectList>(
                        "gitops-operator.dev",
                        "v1alpha1",
                        "default",
                        "etcdclusters",
                        cancellationToken: Token
                    )
                )
                    .Items
                    .Count > 0,
            "the cluster is shown"
        );

        // Only namespaced permissions are granted, so any cluster-wide request would be recorded as forbidden.
        Assert.Empty(calls);
        Assert.Empty((await client.AppsV1.ListNamespacedStatefulSetAsync("kube-system", cancellationToken: Token)).Items);
        var finding = Assert.Single(OperatorWorld.State(host).Repositories["platform"].Report.Findings, finding =>
            finding is { Severity: FindingSeverity.Error, Subject.Name: "elsewhere" }
        );
        Assert.Matches("does not watch .+ default, kube-public", finding.Message);
    }

    /// <summary>Uses the installation command from the manual and the etcd options from deploy/.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Namespace_scoped_operator_becomes_ready_after_the_documented_installation()
    {
        await using var world = await OperatorWorld.StartAsync();
        var deploy = await DeployCopy.WithAsync(world.Folder, ["namespaced"], Token);
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "-k", deploy);
        var manual = await File.ReadAllTextAsync(Checkout.File("docs", "install.md"), Token);
        var command = Regex.Match(manual, @"`kubectl -n team-a apply( -f deploy/namespaced/[a-z-]+\.yaml)+`");
        string[] files = [.. command.Groups[1].Captures.SelectMany(file => (string[])["-f", Checkout.File(file.Value[" -f ".Length..])])];
        await Kubectl.RunAsync(Token, ["--kubeconfig", world.Kubeconfig, "-n", "default", "apply", .. files]);
        var delivered = Etcd(ConfigurationReader.Read(Checkout.File("deploy", "config.yaml"), _ => null, _ => { }));

        var host = await world.StartOperatorAsync(
            "restricted",
            await world.CreateKubeconfigAsync(Namespace, "gitops-operator"),
            Namespace,
            configure: configuration =>
            {
                configuration.Namespaces = ["default"];
                Etcd(configuration).Tls = delivered.Tls;
                Etcd(configuration).NetworkPolicies = delivered.NetworkPolicies;
            }
        );

        await OperatorWorld.UntilReadyAsync(host);

        static EtcdManagement Etcd(OperatorConfiguration configuration) =>
            configuration.Modules.Select(module => module.Options?.Values).OfType<EtcdManagement>().Single();
    }

    private static MeterListener RefusedCalls(ConcurrentDictionary<string, int> calls)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, listening) =>
            {
                if (instrument.Meter.Name == KubernetesCallMetrics.MeterName)
                {
                    listening.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<double>(
            (_, _, tags, _) =>
            {
                var call = tags.ToArray().ToDictionary(tag => tag.Key, tag => $"{tag.Value}");
                if (call["code"] == "403")
                {
                    calls.AddOrUpdate($"{call["verb"]} {call["resource"]}", 1, (_, count) => count + 1);
                }
            }
        );
        listener.Start();
        return listener;
    }

    [Fact]
    public async Task Sandbox_API_server_denies_unauthorized_requests_with_Kubernetes_messages()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var admin = new Kubernetes(world.Api.ClientConfiguration());
        await admin.RbacAuthorizationV1.CreateNamespacedRoleAsync(
            new V1Role
            {
                Metadata = new() { Name = "patcher" },
                Rules =
                [
                    new()
                    {
                        ApiGroups = [""],
                        Resources = ["configmaps"],
                        Verbs = ["patch", "get"],
                        ResourceNames = ["mine"],
                    },
                    new()
                    {
                        ApiGroups = [""],
                        Resources = ["pods/portforward"],
                        Verbs = ["get"],
                    },
                ],
            },
            "default",
            cancellationToken: Token
        );
        await admin.RbacAuthorizationV1.CreateNamespacedRoleBindingAsync(
            new V1RoleBinding
            {
                Metadata = new() { Name = "patcher" },
                RoleRef = new()
                {
                    ApiGroup = "rbac.authorization.k8s.io",
                    Kind = "Role",
                    Name = "patcher",
                },
                Subjects =
                [
                    new()
                    {
                        Kind = "ServiceAccount",
                        Name = "default",
                        NamespaceProperty = "default",
                    },
                ],
            },
            "default",
            cancellationToken: Token
        );
        using var account = new Kubernetes(
            KubernetesClientConfiguration.BuildConfigFromConfigFile(await world.CreateKubeconfigAsync("default", "default"))
        );

        Assert.Equal(
            "pods is forbidden: User \"system:serviceaccount:default:default\" cannot list resource \"pods\" in API group \"\" "
                + "at the cluster scope",
            await ForbiddenAsync(() => account.CoreV1.ListPodForAllNamespacesAsync(cancellationToken: Token))
        );
        Assert.Contains(
            "cannot get resource \"configmaps\"",
            await ForbiddenAsync(() => account.CoreV1.ReadNamespacedConfigMapAsync("yours", "default", cancellationToken: Token)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "in the namespace \"kube-system\"",
            await ForbiddenAsync(() => account.CoreV1.ReadNamespacedConfigMapAsync("mine", "kube-system", cancellationToken: Token)),
            StringComparison.Ordinal
        );

        // Port forwarding over a WebSocket requires the create permission, even though it uses a GET request.
        Assert.Contains(
            "cannot create resource \"pods/portforward\"",
            await ForbiddenAsync(() => account.CoreV1.ConnectGetNamespacedPodPortforwardAsync("any", "default", cancellationToken: Token)),
            StringComparison.Ordinal
        );

        // Server-side apply requires the create permission if the object does not exist.
        Task<V1ConfigMap> ApplyAsync() =>
            account.CoreV1.PatchNamespacedConfigMapAsync(
                new V1Patch(
                    new V1ConfigMap
                    {
                        ApiVersion = "v1",
                        Kind = "ConfigMap",
                        Metadata = new() { Name = "mine" },
                    },
                    V1Patch.PatchType.ApplyPatch
                ),
                "mine",
                "default",
                fieldManager: "test",
                cancellationToken: Token
            );
        Assert.Contains("cannot create resource \"configmaps\"", await ForbiddenAsync(ApplyAsync), StringComparison.Ordinal);
        await admin.CoreV1.CreateNamespacedConfigMapAsync(
            new V1ConfigMap { Metadata = new() { Name = "mine" } },
            "default",
            cancellationToken: Token
        );
        await ApplyAsync();
        Assert.Equal(
            "mine",
            (await account.CoreV1.ReadNamespacedConfigMapAsync("mine", "default", cancellationToken: Token)).Metadata.Name
        );
    }

    private static async Task<string> ForbiddenAsync<T>(Func<Task<T>> call)
    {
        var refusal = await Assert.ThrowsAsync<HttpOperationException>(call);
        Assert.Equal(HttpStatusCode.Forbidden, refusal.Response.StatusCode);
        return KubernetesJson.Deserialize<V1Status>(refusal.Response.Content).Message;
    }
}
