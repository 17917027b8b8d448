namespace GitOpsOperator.Cli.Tests.Planning.Charts;

/// <summary>A plan claims that no cluster is affected only if it has read every changed file that can affect one.</summary>
[Tier(Tier.Test)]
public sealed class UnreadFileTests
{
    private const string Rule = "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: app}\nspec: {groups: []}\n";

    private const string Release = """
        apiVersion: helm.toolkit.fluxcd.io/v2
        kind: HelmRelease
        metadata: {name: app, namespace: default}
        spec: {chart: {spec: {chart: app, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}}}
        """;

    [Theory]
    [InlineData("apps/rule.yaml", Rule, "No cluster manifest changes. Not read: apps/rule.yaml")]
    [InlineData("rules/api.libsonnet", "{}", "Not read: rules/api.libsonnet")]
    [InlineData("servers/app.yaml", Release, "1 Helm release not planned")]
    [InlineData("apps/service.yaml", "apiVersion: v1\nkind: Service\nmetadata: {name: app}\n", "No clusters are affected")]
    [InlineData("README.md", Rule, "No clusters are affected")]
    public async Task Headline_names_a_change_that_the_plan_did_not_read(string path, string content, string headline)
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("servers/main.yaml", _ =>
            "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {}\n"
        );
        var target = world.Head;
        world.Commit(path, _ => content);
        using (var remote = new LibGit2Sharp.Repository(world.RepositoryUrl))
        {
            remote.Refs.Add("refs/heads/change", world.Head);
            remote.Refs.UpdateTarget("refs/heads/main", target);
        }

        var config = world.Write(
            "config.yaml",
            $"kubeconfig: {world.Kubeconfig}\nprometheus: {{enabled: true, objectsFromCluster: true}}\n"
                + $"repositories: [{{name: platform, url: {world.RepositoryUrl}, path: servers, writeBack: false}}]\n"
        );
        string[] arguments = ["plan", "--config", config, "--server", LoopbackPorts.RefusingUrl, "--revision", "refs/heads/change"];
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync([.. arguments, "-o", "markdown"], Modules.Create, new() { Output = output, Error = output });

        Assert.True(code == 0 && $"{output}".Contains(headline, StringComparison.Ordinal), $"{code}: {output}");
    }
}
