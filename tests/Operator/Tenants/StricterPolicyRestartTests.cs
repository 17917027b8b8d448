using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Monitoring.References;
using static GitOpsOperator.Operator.Tests.Tenants.TenantPrometheus;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>
/// Restarts the operator with a stricter <c>allow</c> policy. Both the manifests in Git and their stored copies in the cluster then violate
/// the policy.
/// </summary>
[Tier(Tier.Long)]
public sealed class StricterPolicyRestartTests
{
    private const string NotAllowed = "accepted-not-allowed";

    private Action<AllowConfiguration> _allow = _ => { };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Newly_disallowed_image_blocks_new_members_but_not_other_repairs()
    {
        await using var world = await StartAsync(allow => _allow(allow));
        await world.BeginsAsync(TeamA, "orders");

        _allow = allow => allow.Images = ["registry.example.com"];
        await world.RestartAsync(async () =>
        {
            await world.Client.AppsV1.DeleteNamespacedStatefulSetAsync("orders-0", TeamA, cancellationToken: Token);
            await world.Client.CoreV1.DeleteNamespacedServiceAsync("orders-client", TeamA, cancellationToken: Token);
        });

        var reason = await world.BlockedAsync("orders", "etcd", NotAllowed);
        Assert.Contains("registries: registry.example.com", reason.Reason, StringComparison.Ordinal);
        Assert.Equal(NotAllowed, world.Plan("orders")?.Stop?.Rule);
        Assert.Empty(await ListSetsAsync(world));
        var accepted = world.Report(TeamA, "orders")!.Conditions.Single(condition => condition.Type == "Accepted");
        Assert.Contains("cannot replace lost members", accepted.Message, StringComparison.Ordinal);
        Assert.NotNull(await FindServiceAsync(world, "orders-client"));

        world.Commit(TeamA, ("orders.yaml", Cluster("orders", TeamA, "image: {repository: registry.example.com/etcd}")));
        await world.BeginsAsync(TeamA, "orders");
        var image = Assert.Single(await ListSetsAsync(world)).Spec.Template.Spec.Containers[0].Image;
        Assert.StartsWith("registry.example.com/", image, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Newly_disallowed_Service_is_not_recreated_but_members_are_still_repaired()
    {
        await using var world = await StartAsync(allow => _allow(allow));
        var approval = PublicationApproval.Compute(new("etcd", TeamA, "open"), "NodePort");
        var manifest = Cluster("open", TeamA, "clientService: {type: NodePort}")
            .Replace("metadata: {", $"metadata: {{annotations: {{gitops-operator.dev/approve: '{approval}'}}, ", StringComparison.Ordinal);
        world.Commit(TeamA, ("open.yaml", manifest));
        await world.BeginsAsync(TeamA, "open");

        _allow = allow => allow.OpenServices = [];
        var peers = new EtcdNames(new("etcd", TeamA, "open")).PeerService;
        await world.RestartAsync(async () =>
        {
            await world.Client.CoreV1.DeleteNamespacedServiceAsync("open-client", TeamA, cancellationToken: Token);
            await world.Client.CoreV1.DeleteNamespacedServiceAsync(peers, TeamA, cancellationToken: Token);
            await world.Client.AppsV1.DeleteNamespacedStatefulSetAsync("open-0", TeamA, cancellationToken: Token);
        });

        await world.BeginsAsync(TeamA, "open");
        Assert.NotNull(await FindServiceAsync(world, peers));
        Assert.Null(await FindServiceAsync(world, "open-client"));
    }

    [Fact]
    public async Task Cluster_of_a_newly_disallowed_kind_is_not_repaired()
    {
        await using var world = await StartAsync(allow => _allow(allow));
        await world.BeginsAsync(TeamA, "orders");

        _allow = allow => allow.Kinds = ["ToyCluster"];
        await world.RestartAsync(() => world.Client.CoreV1.DeleteNamespacedServiceAsync("orders-client", TeamA, cancellationToken: Token));

        Assert.Contains("define EtcdCluster", (await world.BlockedAsync("orders", "etcd", NotAllowed)).Reason, StringComparison.Ordinal);
        Assert.Null(await FindServiceAsync(world, "orders-client"));
        await world.TeamBIsServedAsync();
    }

    [Fact]
    public async Task Prometheus_with_a_newly_disallowed_image_gets_new_monitors_but_no_new_pods()
    {
        await using var world = await StartAsync(allow => _allow(allow), withPrometheus: true);
        world.Commit(TeamA, ("main.yaml", Prometheus("37s")));
        await OperatorWorld.UntilAsync(async () => (await ListSetsAsync(world)).Any(IsPrometheus), "the Prometheus has its StatefulSet");

        _allow = allow => allow.Images = ["gcr.io"];
        await world.RestartAsync(async () =>
        {
            await ConfirmAsync(world);
            await world.ApplyAsync(PlainMonitor("own", TeamA));
            await world.Client.AppsV1.DeleteNamespacedStatefulSetAsync("prometheus-main", TeamA, cancellationToken: Token);
        });

        await ReadableAsync(world, $"serviceMonitor/{TeamA}/own");
        Assert.Contains("spec.image", (await world.BlockedAsync("main", "prometheus", NotAllowed)).Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(await ListSetsAsync(world), IsPrometheus);

        static bool IsPrometheus(V1StatefulSet set) => set.Name() == "prometheus-main";
    }

    [Theory]
    [InlineData("image: other.example.com/alertmanager", "spec.image")]
    [InlineData("securityContext: {sysctls: [{name: kernel.msgmax, value: '1'}]}", "spec.securityContext")]
    [InlineData("serviceAccountName: admin", "spec.serviceAccountName")]
    public async Task Alertmanager_with_newly_disallowed_pods_gets_its_Service_but_no_new_pods(string setting, string field)
    {
        _allow = allow => allow.Privileges = ["sysctls"];
        await using var world = await StartAsync(allow => _allow(allow), withAlertmanager: true);
        await world.GrantAsync(TeamA, "alertmanager");
        var account = new V1ServiceAccount { Metadata = new() { Name = "admin" } };
        await world.Client.CoreV1.CreateNamespacedServiceAccountAsync(account, TeamA, cancellationToken: Token);
        var document = Alertmanager(TeamA, setting);
        world.Commit(TeamA, ("main.yaml", document));
        await world.AlertmanagerBeginsAsync(TeamA);

        _allow = allow =>
        {
            allow.Images = ["quay.io", "gcr.io"];
            allow.ServiceAccounts = ["default"];
        };
        await world.RestartAsync(async () =>
        {
            var read = Assert.IsType<AlertmanagerManifest>(Read(document));
            var followed = StoredManifest.Create("Alertmanager", read, read.Spec, new string('c', 40));
            await world.ConfirmAsync("alertmanager-main-generated", "alertmanager-main-confirmed", followed);
            await world.Client.AppsV1.DeleteNamespacedStatefulSetAsync("alertmanager-main", TeamA, cancellationToken: Token);
            await world.Client.CoreV1.DeleteNamespacedServiceAsync("alertmanager-operated", TeamA, cancellationToken: Token);
        });

        Assert.Contains(field, (await world.BlockedAsync("main", "alertmanager", NotAllowed)).Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(await ListSetsAsync(world), set => set.Name() == "alertmanager-main");
        Assert.NotNull(await FindServiceAsync(world, "alertmanager-operated"));

        world.Commit(TeamA, ("main.yaml", Alertmanager(TeamA)));
        await world.AlertmanagerBeginsAsync(TeamA);
    }

    [Fact]
    public void Image_policy_applies_to_a_stored_Prometheus_regardless_of_its_stored_kind()
    {
        var edited = new StoredManifest("Edited", "main.yaml", 1, "b10b", [], [], """{"image":"other.example.com/p:v3.0.0"}""", "c0ffee");

        var stored = PrometheusDomain.RestorePrometheusManifest(new("prometheus", TeamA, "main"), edited).Prometheus;

        Assert.NotNull(new PolicyViolations(new() { Images = ["quay.io"] }, stored.Kind, stored).Pods);
    }

    private static async Task<IList<V1StatefulSet>> ListSetsAsync(TenantWorld world) =>
        (await world.Client.AppsV1.ListNamespacedStatefulSetAsync(TeamA, cancellationToken: Token)).Items;

    private static async Task<V1Service?> FindServiceAsync(TenantWorld world, string name) =>
        (await world.Client.CoreV1.ListNamespacedServiceAsync(TeamA, cancellationToken: Token)).Items.FirstOrDefault(service =>
            service.Name() == name
        );
}
