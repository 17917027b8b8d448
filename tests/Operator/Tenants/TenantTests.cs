using GitOpsOperator.Domains.Etcd.Live.Record;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>
/// Two teams share an operator, and an outside contributor has a fork. They must not be able to access or disrupt each other's clusters.
/// </summary>
[Tier(Tier.Long)]
public sealed class TenantTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Tenant_can_define_clusters_only_in_its_own_namespace()
    {
        await using var world = await StartAsync();
        await world.BeginsAsync(TeamB, "orders");

        world.Commit(
            TeamA,
            ("stolen.yaml", Cluster("orders", TeamB, "deletionPolicy: Delete")),
            ("new.yaml", Cluster("new", TeamB)),
            ("fine.yaml", Cluster("fine", TeamA))
        );
        await world.BeginsAsync(TeamA, "fine");

        Assert.Equal(
            ["new.yaml", "stolen.yaml"],
            world.Findings(TeamA).Where(finding => finding.Rule == "namespace-not-allowed").Select(finding => finding.Location.Path).Order()
        );
        Assert.Null(world.Report(TeamB, "new"));

        // Team A's rejected manifest has not reserved the cluster name.
        world.Commit(TeamB, ("new.yaml", Cluster("new", TeamB)));
        await world.BeginsAsync(TeamB, "new");
        await world.TeamBIsServedAsync();
    }

    [Theory]
    [InlineData("nodes", "kind-not-allowed")]
    [InlineData("nodez", "unknown-field")]
    public async Task Manifest_of_a_disallowed_kind_does_not_claim_the_cluster_of_another_tenant(string field, string rule)
    {
        await using var world = await StartAsync(allow =>
        {
            allow.Namespaces = [TeamA, TeamB];
            allow.Kinds = ["EtcdCluster"];
        });

        var ledger = ToyCluster("ledger", TeamB).Replace("nodes", field, StringComparison.Ordinal);
        world.Commit(TeamA, ("ledger.yaml", ledger), ("fine.yaml", Cluster("fine", TeamA)));
        await world.BeginsAsync(TeamA, "fine");

        await world.TeamBIsServedAsync();
        Assert.Contains(world.Findings(TeamA), finding => finding.Rule == rule);
    }

    /// <summary>The test environment does not enforce network policies, so the test inspects the policy's rules.</summary>
    [Fact]
    public async Task Network_policy_admits_outside_clients_only_from_the_operator_namespace()
    {
        await using var world = await StartAsync();

        world.Commit(
            TeamB,
            ("closed.yaml", Cluster("closed", TeamB, "networkPolicy: {clients: [{podSelector: {matchLabels: {app: shop}}}]}"))
        );
        await world.BeginsAsync(TeamB, "closed");

        var policy = await world.Client.NetworkingV1.ReadNamespacedNetworkPolicyAsync("closed-members", TeamB, cancellationToken: Token);
        var clients = Assert.Single(policy.Spec.Ingress, rule => rule.Ports.Any(port => port.Port.Value == "2379"));
        var fromOutside = Assert.Single(clients.FromProperty, peer => peer.NamespaceSelector is not null);
        Assert.Equal(TenantWorld.Operator, fromOutside.NamespaceSelector.MatchLabels["kubernetes.io/metadata.name"]);
    }

    /// <summary>Otherwise, a user who can push a branch or open a pull request from a fork could probe the network.</summary>
    [Fact]
    public async Task Import_endpoint_is_contacted_only_after_the_pull_request_is_merged()
    {
        await using var world = await StartAsync();
        var document = Cluster("taken", TeamA, $"importFrom: {{endpoint: \"{world.Server.Url}\"}}");

        world.Propose(1, fork: false, ("taken.yaml", document));
        world.Propose(2, fork: true, ("taken.yaml", document));
        var colleagues = await world.CommentAsync(1);
        var strangers = await world.CommentAsync(2);
        await world.TeamBIsServedAsync();

        Assert.Equal(0, world.Server.Calls);
        Assert.Contains("until this pull request is merged", colleagues, StringComparison.Ordinal);
        Assert.Contains("from a fork", strangers, StringComparison.Ordinal);

        world.Commit(TeamA, ("taken.yaml", document));
        await OperatorWorld.UntilAsync(() => Task.FromResult(world.Server.Calls > 0), "the server is asked once the document is merged");
    }

    [Fact]
    public async Task Import_endpoint_outside_the_allow_list_is_never_contacted()
    {
        await using var world = await StartAsync(allow => allow.ImportFrom = ["*.team-a.svc"]);

        world.Commit(
            TeamA,
            ("taken.yaml", Cluster("taken", TeamA, $"importFrom: {{endpoint: \"{world.Server.Url}\"}}")),
            ("fine.yaml", Cluster("fine", TeamA))
        );
        await world.BeginsAsync(TeamA, "fine");

        Assert.Equal("taken.yaml", Assert.Single(world.Findings(TeamA), finding => finding.Rule == "import-not-allowed").Location.Path);
        Assert.Equal(0, world.Server.Calls);
    }

    /// <summary>
    /// A user who can edit ConfigMaps in a cluster's namespace can block its reconciliation, but must not gain any other control.
    /// </summary>
    [Fact]
    public async Task Import_endpoint_in_a_forged_record_is_never_contacted()
    {
        await using var world = await StartAsync();
        await world.BeginsAsync(TeamA, "orders");
        var map = await world.Client.CoreV1.ReadNamespacedConfigMapAsync("orders-record", TeamA, cancellationToken: Token);
        var forged = EtcdRecordJson.Read(map).Record! with
        {
            ClusterId = 0xf,
            Intent = null,
            Import = new(new(world.Server.Url, null), [new(0xf0, "shop-0", "http://shop-0:2380", world.Server.Url)]),
        };

        map.Data[EtcdRecordJson.Key] = EtcdRecordJson.Serialize(forged);
        await world.Client.CoreV1.ReplaceNamespacedConfigMapAsync(map, "orders-record", TeamA, cancellationToken: Token);

        await OperatorWorld.UntilAsync(
            () => Task.FromResult(world.Report(TeamA, "orders")?.Blocker?.Rule == "import-not-asked"),
            () => $"the status says so: {world.Report(TeamA, "orders")}"
        );
        await world.TeamBIsServedAsync();
        Assert.Equal(0, world.Server.Calls);
    }

    /// <summary>Without limits, these files would keep the parser busy for hours or crash the process.</summary>
    [Fact]
    public async Task Pathological_pull_request_does_not_delay_other_tenants()
    {
        await using var world = await StartAsync();
        await world.BeginsAsync(TeamB, "orders");
        var value = string.Concat(Enumerable.Repeat("{%", 450_000));

        world.Propose(
            1,
            fork: true,
            ("template.yaml", Cluster("template", TeamA).Replace("3.5.33", $"\"{value}\"", StringComparison.Ordinal)),
            ("deep.yaml", Cluster("deep", TeamA, $"podTemplate: {new string('[', 900_000)}"))
        );
        await world.TeamBIsServedAsync();

        var comment = await world.CommentAsync(1);
        Assert.All(["template.yaml", "deep.yaml"], file => Assert.Contains(file, comment, StringComparison.Ordinal));
    }
}
