using System.Text.Json;
using static GitOpsOperator.Operator.Tests.Tenants.TenantPrometheus;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>Tests Secrets of team A that the service account cannot read or that contain malicious content.</summary>
[Tier(Tier.Long)]
public sealed class TenantServerTests
{
    private const string Base = "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Long)]
    public async Task Denied_Alertmanager_Secret_is_reported_with_the_account_and_missing_permission()
    {
        await using var world = await StartAsync(withAlertmanager: true);

        world.Commit(TeamA, ("main.yaml", Alertmanager(TeamA)));

        var blocker = await world.BlockedAsync("main", "alertmanager", "cannot read Secret");
        Assert.Matches("team-a/deployer .* get secrets in namespace team-a.* gitops-operator-alertmanager", blocker.Reason);
    }

    [Fact]
    public async Task Denied_Prometheus_Secret_is_reported_with_the_account_and_missing_permission()
    {
        await using var world = await StartAsync(withPrometheus: true);
        await world.Client.RbacAuthorizationV1.DeleteNamespacedRoleBindingAsync("deployer-prometheus", TeamA, cancellationToken: Token);

        world.Commit(TeamA, ("main.yaml", $"{Prometheus("30s")}\n  additionalScrapeConfigs: {{name: more, key: jobs.yaml}}"));

        var blocker = await world.BlockedAsync("main", "prometheus", "cannot read Secret");
        Assert.Matches("team-a/deployer .* get secrets in namespace team-a", blocker.Reason);
    }

    [Fact]
    public async Task Denied_etcd_Secret_is_reported_with_the_tenant_account()
    {
        await using var world = await StartAsync();

        world.Commit(TeamA, ("taken.yaml", Importing(world.Server.Url, "own")));

        Assert.Contains(
            "Secret team-a/own: service account team-a/deployer",
            (await world.BlockedAsync("taken", "etcd", "cannot read Secret")).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Deeply_nested_Secret_blocks_only_its_own_Alertmanager()
    {
        await using var world = await StartAsync(withAlertmanager: true);
        await world.GrantAsync(TeamA, "alertmanager");
        await world.ApplyAsync(BaseSecret($"route: {new string('[', 200_000)}"));

        world.Commit(TeamA, ("main.yaml", Alertmanager(TeamA)));

        await world.BlockedAsync("main", "alertmanager", "alertmanager-configuration");
        await world.TeamBIsServedAsync();
    }

    /// <summary>If amtool opened the file, it would reject the configuration and quote the file in its error message.</summary>
    [Fact]
    public async Task Template_path_in_a_Secret_cannot_read_files_on_the_operator_host()
    {
        await using var world = await StartAsync(withAlertmanager: true);
        var file = world.Write("of-another-team.tmpl", "{{ notForTheFirstTeam }}");
        await world.GrantAsync(TeamA, "alertmanager");
        await world.ApplyAsync(BaseSecret($"templates: ['{file}']\n{Base}"));

        world.Commit(TeamA, ("main.yaml", Alertmanager(TeamA)));

        await world.AlertmanagerBeginsAsync(TeamA);
        Assert.DoesNotContain("notForTheFirstTeam", await world.ReadAsTeamAAsync(), StringComparison.Ordinal);
        await world.TeamBIsServedAsync();
    }

    private static string BaseSecret(string configuration) =>
        $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: alertmanager-main, namespace: {{TeamA}} }
            stringData: {alertmanager.yaml: {{JsonSerializer.Serialize(configuration)}} }
            """;
}
