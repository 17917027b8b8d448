using GitOpsOperator.EndToEnd.Tests.Etcd.Security;

namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>Imports a running, unmanaged etcd cluster while a client writes to it.</summary>
public sealed class ImportTests
{
    private const string From = $"  importFrom: {{endpoint: \"{ForeignEtcd.Clients}\"}}\n{ForeignEtcd.PodLabels}";

    private static string Version => Binaries.Etcd(Binaries.Newer);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Single_member_cluster_is_imported_without_losing_writes()
    {
        await using var run = await BeginAsync(1);
        Assert.Contains("remove shop-0, one of the imported", await PlanAsync(run), StringComparison.Ordinal);

        await run.ConvergedAsync(await run.CommitAsync(1, Version, Token, From), 1, Token);

        await IsTakenOverAsync(run, ["orders-0"]);
    }

    [Fact]
    public async Task Three_member_import_completes_despite_operator_crashes()
    {
        await using var run = await BeginAsync(3);
        var id = await ClusterIdAsync(run, "shop-0");

        var commit = await run.CommitAsync(3, Version, Token, From);
        foreach (var step in (string[])["add member orders-1 as a learner", "promote orders-2 to", "remove shop-1"])
        {
            await run.UntilHeardAsync([step], Token);
            await run.KillOperatorAsync();
            run.StartOperator();
        }

        await run.ConvergedAsync(commit, 3, Token);

        Assert.Equal(id, await ClusterIdAsync(run, "orders-0-0"));
        await IsTakenOverAsync(run, ["orders-0", "orders-1", "orders-2"]);
    }

    [Fact]
    [Tier(Tier.Nightly)]
    public async Task Import_completes_after_a_crash_at_any_write()
    {
        await using var run = await BeginAsync(1);

        using var walk = await run.WalkAsync(Token);
        var commit = await run.CommitAsync(1, Version, Token, From);
        await walk.UntilAsync(token => run.ConvergedAsync(commit, 1, token), Token);

        await IsTakenOverAsync(run, ["orders-0"]);
    }

    [Fact]
    public async Task Tombstone_during_an_import_restores_the_original_cluster()
    {
        await using var run = await BeginAsync(1);
        await run.CommitAsync(3, Version, Token, From);
        await run.UntilHeardAsync(["add member orders-1 as a learner"], Token);
        var incarnation = await run.KubectlAsync(
            ["get", "configmap", "orders-0-boot", "-o", "jsonpath={.data.ETCD_INITIAL_CLUSTER_TOKEN}"],
            Token
        );

        await run.CommitAsync(
            3,
            Version,
            Token,
            $"{From}\n  deletionPolicy: Delete",
            $"gitops-operator.dev/tombstone: \"{incarnation.Trim()}\""
        );
        await run.UntilAsync("deleted", status => status is { Phase: "Converged", Summary: "deleted" }, Token);

        var left = await run.KubectlAsync(["exec", "shop-0", "--", "etcdctl", "member", "list"], Token);
        Assert.Contains("shop-0", Assert.Single(left.Trim().Split('\n')), StringComparison.Ordinal);
        await run.KubectlAsync(["exec", "shop-0", "--", "etcdctl", "put", "after", "all"], Token);
    }

    [Fact]
    public async Task TLS_cluster_is_imported_once_a_client_Secret_is_provided()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token);
        using var authority = new CorporateCa("shop");
        var (certificate, key) = authority.Issue("*.shop-peers.default.svc", "shop.default.svc");
        await run.PutSecretAsync("shop-tls", certificate, key, Token, authority.Certificate);
        await run.BeginForeignAsync(ForeignEtcd.Yaml(1, Version, "shop-tls"), "shop", 1, Token);
        const string Endpoint = "endpoint: \"https://shop.default.svc:2379\"";

        await run.CommitAsync(1, Version, Token, $"  importFrom: {{{Endpoint}}}");
        var blocked = await run.UntilAsync("no trust", status => status.Blocked is { Rule: "import-unreachable" }, Token);
        Assert.Contains("clientSecret", blocked.Blocked!.Remediation, StringComparison.Ordinal);

        await run.ConvergedAsync(
            await run.CommitAsync(1, Version, Token, $"  importFrom: {{{Endpoint}, clientSecret: shop-tls}}"),
            1,
            Token
        );
        Assert.Equal(["orders-0"], (await run.MembersAsync(Token)).Select(member => member.Name));
    }

    [Fact]
    public async Task Member_that_cannot_reach_its_peers_is_removed_and_the_reason_is_logged()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token);
        await run.BeginForeignAsync(ForeignEtcd.Yaml(1, Version, peers: "nowhere.example"), "shop", 1, Token);

        var tried = run.UntilHeardAsync(["failed to join"], Token);
        await run.CommitAsync(1, Version, Token, From);

        Assert.Contains("orders-0 will be removed because it failed to join", await tried, StringComparison.Ordinal);
        await run.UntilHeardAsync(["orders-0 has been removed"], Token);
        await run.KubectlAsync(["exec", "shop-0", "--", "etcdctl", "put", "still", "served"], Token);
    }

    /// <summary>Returns the output of <c>plan</c> for an import manifest that has not been committed yet.</summary>
    private static async Task<string> PlanAsync(EtcdRun run)
    {
        var folder = Directory.CreateTempSubdirectory("import-plan-");
        try
        {
            await File.WriteAllTextAsync(
                Path.Combine(folder.FullName, "orders.yaml"),
                $"""
                apiVersion: gitops-operator.dev/v1alpha1
                kind: EtcdCluster
                metadata: {"{name: orders}"}
                spec:
                  size: 1
                  version: {Version}
                  storage: {"{size: 1Gi}"}
                {From}
                """,
                Token
            );
            return (await run.TryOperatorAsync(["plan", folder.FullName], Token)).Output;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Starts an unmanaged etcd cluster and a client that writes to it.</summary>
    private static async Task<EtcdRun> BeginAsync(int size)
    {
        var run = await EtcdRun.StartAsync(Version, Token);
        await run.BeginForeignAsync(ForeignEtcd.Yaml(size, Version), "shop", size, Token);
        await run.StartWriterAsync(Token, ForeignEtcd.Clients);
        return run;
    }

    private static async Task IsTakenOverAsync(EtcdRun run, string[] members)
    {
        Assert.Equal(members, (await run.MembersAsync(Token)).Select(member => member.Name).Order(StringComparer.Ordinal));
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, longest pause {account.History.MaxPause()} ms"
        );
    }

    private static async Task<string> ClusterIdAsync(EtcdRun run, string pod) =>
        (await run.KubectlAsync(["exec", pod, "--", "etcdctl", "endpoint", "status", "-w", "fields"], Token))
            .Split('\n')
            .Single(line => line.StartsWith("\"ClusterID\"", StringComparison.Ordinal));
}
