using GitOpsOperator.Domains.Alertmanager;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Cli.Tests.Planning;

/// <summary>Runs the example CI jobs on pull requests that contain a manifest of each kind.</summary>
[Tier(Tier.Long)]
public sealed class CiExampleTests : IDisposable
{
    /// <summary>The manifests, keyed by file name. Selected resources are listed after the clusters that select them.</summary>
    private static readonly Dictionary<string, string> Documents = new()
    {
        ["etcd"] = """
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: added, namespace: default}
            spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}}
            """,
        ["prometheus"] = Monitoring("Prometheus", "{replicas: 1, ruleSelector: {}, serviceMonitorSelector: {}}"),
        ["agent"] = Monitoring("PrometheusAgent", "{replicas: 1, serviceMonitorSelector: {}}", "v1alpha1"),
        ["alertmanager"] = Monitoring("Alertmanager", "{replicas: 1, alertmanagerConfigSelector: {}}"),
        ["rule"] = Monitoring("PrometheusRule", "{groups: [{name: a, rules: [{alert: Down, expr: up == 0}]}]}"),
        ["monitor"] = Monitoring("ServiceMonitor", "{selector: {}, endpoints: [{port: web}]}"),
        ["pods"] = Monitoring("PodMonitor", "{selector: {}, podMetricsEndpoints: [{port: web}]}"),
        ["probe"] = Monitoring("Probe", "{prober: {url: 'blackbox:9115'}, targets: {staticConfig: {static: [example.com]}}}"),
        ["scrape"] = Monitoring("ScrapeConfig", "{staticConfigs: [{targets: ['node:9100']}]}", "v1alpha1"),
        ["receiver"] = Monitoring("AlertmanagerConfig", "{route: {receiver: nobody}, receivers: [{name: nobody}]}", "v1alpha1"),
    };

    private readonly TestRepository _git = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _git.Dispose();

    [Theory]
    [InlineData("github-actions.yaml")]
    [InlineData("gitlab-ci.yaml")]
    public async Task CI_example_passes_a_valid_pull_request_and_fails_an_invalid_or_forbidden_one(string example)
    {
        await using var world = await OperatorWorld.StartAsync();
        _git.Commit("One cluster", ("orders.yaml", world.Document));
        await StartOperatorAsync(world);
        var runner = new CiRunner(world, _git);

        Propose(1, document => document);
        var (succeeded, comment) = await runner.RunAsync(example, 1, "proposal-1");
        Assert.True(succeeded, comment);
        Assert.All(["etcd", "prometheus", "prometheusagent", "alertmanager"], kind => Assert.Contains($"{kind}/added", comment));

        Propose(2, document => document.Replace("spec:", "spek:", StringComparison.Ordinal));
        (succeeded, comment) = await runner.RunAsync(example, 2, "proposal-2");
        Assert.False(succeeded, comment);
        Assert.All(Documents.Keys, file => Assert.Contains($"{file}.yaml", comment, StringComparison.Ordinal));

        Propose(3, document => document.Replace("namespace: default", "namespace: payments", StringComparison.Ordinal));
        (succeeded, comment) = await runner.RunAsync(example, 3, "proposal-3");
        Assert.False(succeeded, comment);
        Assert.All(Documents.Keys, file => Assert.Contains($"{file}.yaml", comment, StringComparison.Ordinal));
        Assert.Contains("not allowed to use namespace", comment, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("github-actions.yaml")]
    [InlineData("gitlab-ci.yaml")]
    public async Task CI_example_fails_a_risky_change_only_on_the_branch_of_a_bot(string example)
    {
        await using var world = await OperatorWorld.StartAsync();
        _git.Commit("One cluster", ("orders.yaml", world.Document));
        await StartOperatorAsync(world);
        var runner = new CiRunner(world, _git);
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await client.CoreV1.CreateNodeAsync(new() { Metadata = new() { Name = "worker" } }, cancellationToken: Token);
        _git.Git(_git.Work, "checkout", "--quiet", "-b", "person");
        _git.Commit("Add a server", ("added.yaml", Monitoring("Prometheus", "{nodeSelector: {pool: absent}}")));
        _git.Git(_git.Work, "push", "--quiet", "origin", "HEAD:refs/heads/person", "HEAD:refs/heads/renovate/server");

        var (succeeded, comment) = await runner.RunAsync(example, 1, "person");
        Assert.True(succeeded, comment);

        (succeeded, comment) = await runner.RunAsync(example, 2, "renovate/server");
        Assert.False(succeeded, comment);
        Assert.Contains("Not allowed", comment, StringComparison.Ordinal);
    }

    private static string Monitoring(string kind, string spec, string version = "v1") =>
        $$"""
            apiVersion: monitoring.coreos.com/{{version}}
            kind: {{kind}}
            metadata: {name: added, namespace: default}
            spec: {{spec}}
            """;

    /// <summary>Starts an operator with all domains enabled, for a repository that is restricted to one namespace.</summary>
    private async Task StartOperatorAsync(OperatorWorld world)
    {
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await client.CoreV1.CreateNamespaceAsync(
            new() { Metadata = new() { Name = OperatorConnectionOptions.Namespace } },
            cancellationToken: Token
        );
        var host = await world.StartOperatorAsync(
            "operator",
            leaseNamespace: OperatorConnectionOptions.Namespace,
            configure: configuration =>
            {
                var options = configuration.Modules.Select(module => module.Options?.Values).ToList();
                options.OfType<PrometheusOptions>().Single().Enabled = true;
                options.OfType<AlertmanagerOptions>().Single().Enabled = true;
                configuration.Repositories =
                [
                    new()
                    {
                        Name = "clusters",
                        Url = _git.FileUrl,
                        Interval = TimeSpan.FromSeconds(2),
                        WriteBack = false,
                        Allow = new() { Namespaces = ["default"] },
                    },
                ];
            }
        );
        await OperatorWorld.UntilReadyAsync(host);
    }

    /// <summary>Pushes a branch with all the manifests.</summary>
    private void Propose(int number, Func<string, string> change)
    {
        _git.Git(_git.Work, "checkout", "--quiet", "-b", $"proposal-{number}", "main");
        _git.Commit("A document of each kind", [.. Documents.Select(file => ($"{file.Key}.yaml", (string?)change(file.Value)))]);
        _git.Git(_git.Work, "push", "--quiet", "origin", "HEAD");
        _git.Git(_git.Work, "checkout", "--quiet", "main");
    }
}
