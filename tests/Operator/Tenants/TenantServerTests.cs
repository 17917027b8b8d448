using System.Text.Json;
using GitOpsOperator.Operator.Tests.Running;
using GitOpsOperator.TestKit;
using k8s;
using static GitOpsOperator.Operator.Tests.Tenants.TenantPrometheus;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>The first team's Secrets may not be read, or give the operator what it must not take as it comes.</summary>
[Trait("starts", "processes")]
public sealed class TenantServerTests
{
    private const string Base = "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n";

    private const string AlertmanagerRights = $$"""
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: deployer-alertmanager, namespace: {{TeamA}} }
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: gitops-operator-alertmanager}
        subjects: [{kind: ServiceAccount, name: deployer, namespace: {{TeamA}} }]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Alertmanager =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: {{TeamA}} }
            spec: {version: v{{Binaries.Alertmanager(Binaries.Newest)}} }
            """;

    [Fact]
    public async Task A_team_whose_account_may_not_read_Secrets_is_told_the_right_and_the_account()
    {
        await using var world = await StartAsync(withAlertmanager: true);

        world.Commit(TeamA, ("main.yaml", Alertmanager));

        Assert.StartsWith(
            "Give the service account team-a/deployer the right to get secrets in the namespace team-a, as the ClusterRole "
                + "gitops-operator-alertmanager does",
            (await world.BlockedAsync("main", "alertmanager", "403")).Remediation,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task So_is_a_team_whose_Prometheus_names_a_Secret()
    {
        await using var world = await StartAsync(withPrometheus: true);
        await world.Client.RbacAuthorizationV1.DeleteNamespacedRoleBindingAsync("deployer-prometheus", TeamA, cancellationToken: Token);

        world.Commit(TeamA, ("main.yaml", $"{Prometheus("30s")}\n  additionalScrapeConfigs: {{name: more, key: jobs.yaml}}"));

        Assert.StartsWith(
            "Give the service account team-a/deployer the right to get secrets in the namespace team-a",
            (await world.BlockedAsync("main", "prometheus", "may not be read")).Remediation,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_Secret_that_is_nested_without_end_stops_only_its_own_Alertmanager()
    {
        await using var world = await StartAsync(withAlertmanager: true);
        await world.ApplyAsync($"{AlertmanagerRights}\n---\n{BaseSecret($"route: {new string('[', 200_000)}")}");

        world.Commit(TeamA, ("main.yaml", Alertmanager));

        await world.BlockedAsync("main", "alertmanager", "alertmanager-configuration");
        await world.TeamBIsServedAsync();
    }

    /// <summary>amtool would refuse the configuration, and quote the file, if it opened it.</summary>
    [Fact]
    public async Task A_file_of_the_operators_machine_that_a_Secret_names_as_a_template_is_not_opened()
    {
        await using var world = await StartAsync(withAlertmanager: true);
        var file = world.Write("of-another-team.tmpl", "{{ notForTheFirstTeam }}");
        await world.ApplyAsync($"{AlertmanagerRights}\n---\n{BaseSecret($"templates: ['{file}']\n{Base}")}");

        world.Commit(TeamA, ("main.yaml", Alertmanager));

        await OperatorWorld.UntilAsync(
            async () =>
                (await world.Client.AppsV1.ListNamespacedStatefulSetAsync(TeamA, cancellationToken: Token)).Items.Any(set =>
                    set.Metadata.Name == "alertmanager-main"
                ),
            () => $"the Alertmanager has its StatefulSet: {world.Report(TeamA, "main", "alertmanager")}"
        );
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
