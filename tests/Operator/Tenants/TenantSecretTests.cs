using GitOpsOperator.Monitoring.References;
using static GitOpsOperator.Operator.Tests.Tenants.TenantPrometheus;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>Team A tries to make the operator write team B's Secrets into the configuration of team A's Prometheus.</summary>
[Tier(Tier.Long)]
public sealed class TenantSecretTests
{
    private const string PasswordOfA = "password-of-the-first-team";
    private const string PasswordOfB = "password-of-the-second-team";

    [Fact]
    [Tier(Tier.Long)]
    public async Task Prometheus_that_selects_everything_gets_no_data_of_another_tenant()
    {
        await using var world = await StartAsync(withPrometheus: true);
        await world.ApplyAsync(
            string.Join(
                "\n---\n",
                Secret(TeamB, PasswordOfB),
                Monitor("payments", TeamB),
                Monitor("payments-broken", TeamB).Replace("port: web", "port: web, interval: never", StringComparison.Ordinal),
                Secret(TeamA, PasswordOfA),
                Monitor("own", TeamA)
            )
        );

        world.Commit(TeamA, ("main.yaml", Prometheus("30s")));
        await ReadableAsync(world, PasswordOfA);
        world.Propose(1, fork: false, ("main.yaml", Prometheus("41s")));
        var comment = await world.CommentAsync(1);
        await world.TeamBIsServedAsync();

        var readable = comment + await world.ReadAsTeamAAsync();
        Assert.All([PasswordOfB, "payments", "ledger", TeamB], word => Assert.DoesNotContain(word, readable, StringComparison.Ordinal));
    }

    /// <summary>
    /// The repository is allowed to use team B's namespace, so only the service account's permissions protect the Secrets.
    /// </summary>
    [Fact]
    public async Task Pull_request_cannot_expose_a_Secret_that_the_tenant_account_cannot_read()
    {
        await using var world = await StartAsync(allow => allow.Namespaces = [TeamA, TeamB], withPrometheus: true);
        await world.ApplyAsync($"{Secret(TeamB, PasswordOfB)}\n---\n{Secret(TeamA, PasswordOfA)}");

        world.Propose(1, fork: false, ("main.yaml", Prometheus("30s")), ("theirs.yaml", Monitor("theirs", TeamB)));
        var comment = await world.CommentAsync(1);
        world.Commit(
            TeamA,
            ("main.yaml", Prometheus("30s")),
            ("theirs.yaml", Monitor("theirs", TeamB)),
            ("own.yaml", Monitor("own", TeamA))
        );
        await ReadableAsync(world, PasswordOfA);
        await world.TeamBIsServedAsync();

        Assert.DoesNotContain(PasswordOfB, comment + await world.ReadAsTeamAAsync(), StringComparison.Ordinal);
    }

    /// <summary>Team B's monitor references no Secret, so a missing permission cannot be the reason that it is excluded.</summary>
    [Fact]
    public async Task Prometheus_kept_after_a_restart_selects_no_monitor_of_another_tenant()
    {
        await using var world = await StartAsync(withPrometheus: true);
        await world.ApplyAsync(PlainMonitor("payments", TeamB));
        world.Commit(TeamA, ("main.yaml", Prometheus("37s")));
        await ReadableAsync(world, "scrape_interval: 37s");

        await world.RestartAsync(async () =>
        {
            await ConfirmAsync(world);
            world.Commit(TeamA, ("main.yaml", Prometheus("never")));
            await world.ApplyAsync(PlainMonitor("own", TeamA));
        });
        await ReadableAsync(world, $"serviceMonitor/{TeamA}/own");

        Assert.DoesNotContain("payments", await world.ReadAsTeamAAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Path_traversal_in_a_Secret_name_cannot_read_another_namespace()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var token = TestContext.Current.CancellationToken;
        await client.CoreV1.CreateNamespacedSecretAsync(
            KubernetesYaml.Deserialize<V1Secret>(Secret("kube-public", PasswordOfB)),
            "kube-public",
            cancellationToken: token
        );
        var objects = new ReferencedObjects(client, TimeProvider.System);

        Assert.Equal(PasswordOfB, await objects.ReadAsync(new(IsSecret: true, Namespace: "kube-public", Name: "scraping"), "token", token));
        Assert.Null(
            await objects.ReadAsync(new(IsSecret: true, Namespace: "default", Name: "../../kube-public/secrets/scraping"), "token", token)
        );
    }

    private static string Secret(string team, string password) =>
        $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: scraping, namespace: {{team}}}
            stringData: {token: {{password}}}
            """;
}
