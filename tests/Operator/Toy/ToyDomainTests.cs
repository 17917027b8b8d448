using System.Text.RegularExpressions;
using GitOpsOperator.Cli.Parsing;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Toy;

/// <summary>Checks that a domain in one short file gets all the engine's features without changes to other code.</summary>
[Tier(Tier.Test)]
public sealed partial class ToyDomainTests
{
    private static readonly ClusterKey Box = new("toy", "default", "box");

    private readonly ToySystem _system = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Long)]
    public async Task Single_file_domain_gets_reconciliation_status_drift_plans_metrics_and_commands()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("box.yaml", _ => Document(2));
        world.Commit("orders.yaml", _ => "");
        var host = await world.StartOperatorAsync(
            "toy",
            writeBack: true,
            configure: configuration =>
                (configuration.Timing.Resync, configuration.Timing.StatusWindow) = (TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)),
            modules: Create
        );

        // The cluster converges, and its status is written to Git.
        await UntilAsync(world, host, report => report is { Phase: ClusterPhase.Converged, Summary: "2 nodes" });
        await OperatorWorld.UntilAsync(
            () =>
                Task.FromResult(world.StatusFile("status/README.md") is { } readme && readme.Contains("toy/box", StringComparison.Ordinal)),
            "the status branch names the cluster"
        );

        // The cluster appears in the web UI and the metrics.
        Assert.Contains("toy/box", (await OperatorWorld.QueryAsync(host, "/")).Text, StringComparison.Ordinal);
        Assert.Contains("domain=\"toy\"", (await OperatorWorld.QueryAsync(host, "/metrics")).Text, StringComparison.Ordinal);

        // The operator restores a manually removed node and reports the drift.
        _system[Box] = 1;
        await UntilAsync(world, host, report => report.Drifts.Any(entry => entry.Fact.Target == "toy/nodes") && _system[Box] == 2);

        // A step that destroys data runs only after it is approved.
        world.Commit("box.yaml", _ => Document(1));
        await UntilAsync(world, host, report => report is { Phase: ClusterPhase.Blocked, Blocker.Rule: "needs-approval" });
        Assert.Equal(2, _system[Box]);
        var digest = Quoted().Match(Report(host)!.Blocker!.Remediation).Groups[1].Value;
        world.Commit("box.yaml", _ => Document(1, digest));
        await UntilAsync(world, host, report => report is { Phase: ClusterPhase.Converged, Summary: "1 nodes" });

        // The plan and the pull request comment list the domain's steps.
        var domain = host.Services.GetServices<IClusterDomain>().Single(domain => domain.Domain == "toy");
        var plan = (await domain.PlanAsync(Read(Document(3)), new("", "c0ffee05"), Token)).Conclude();
        Assert.Contains("+  1. add a node", PlanText.Render(plan), StringComparison.Ordinal);
        Assert.EndsWith("Plan: 2 nodes to add.\n", PlanText.Render(plan), StringComparison.Ordinal);
        Assert.All(plan.Steps, step => Assert.NotNull(step.Duration));
        var review = new Review
        {
            Head = "c0ffee05",
            TotalClusterCount = 1,
            Clusters = [new(Box, ManifestChangeKind.Changed, [], plan)],
        };
        Assert.StartsWith("✅ **Safe: 2 steps for 1 of 1 cluster**", ReviewMarkdown.Render(review, 10_000), StringComparison.Ordinal);

        // The exit codes distinguish a converged cluster from a manifest with pending changes.
        var file = world.Write("box.yaml", Document(3));
        var config = world.Write("config.yaml", Configuration(world));
        Assert.Equal(ExitCode.Success, await RunAsync("validate", file));
        Assert.Equal(ExitCode.Success, await RunAsync("plan", "--config", config));
        Assert.Equal(ExitCode.Changes, await RunAsync("plan", "--config", config, file));
        Assert.Equal(ExitCode.Blocked, (ExitCode)await CommandLine.RunAsync(["validate", file], Modules.Create));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Commit_does_not_trigger_observation_of_unchanged_clusters()
    {
        var other = Box with { Name = "other" };
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => "");
        world.Commit("other.yaml", _ => Document(1, name: other.Name));
        world.Commit("box.yaml", _ => Document(1));
        var host = await world.StartOperatorAsync(
            "toy",
            configure: configuration =>
            {
                configuration.Timing.Resync = TimeSpan.FromHours(1);
                configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single().Enabled = true;
            },
            modules: Create
        );
        await UntilAsync(world, host, report => report is { Phase: ClusterPhase.Converged });
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(host).Clusters.Find("platform", other) is { Phase: ClusterPhase.Converged }),
            "the other cluster is there"
        );
        var looks = _system.Looks[other];

        foreach (var nodes in (int[])[2, 3, 4])
        {
            world.Commit("monitor.yaml", _ => Monitor(nodes));
            world.Commit("box.yaml", _ => Document(nodes));
            await UntilAsync(world, host, report => report is { Phase: ClusterPhase.Converged } && report.Summary == $"{nodes} nodes");
        }

        Assert.Equal(looks, _system.Looks[other]);
        Assert.False(OperatorWorld.State(host).Clusters.IsPending(other));
    }

    private static string Monitor(int port) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: web}
            spec:
              selector: {}
              endpoints: [{targetPort: {{port}}}]
            """;

    private static string Document(int nodes, string? approve = null, string name = "box") =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: ToyCluster
            metadata:
              name: {name}
              annotations:
                gitops-operator.dev/approve: "{approve}"
            spec:
              nodes: {nodes}
            """;

    private static string Configuration(OperatorWorld world) =>
        $"""
            kubeconfig: {world.Kubeconfig}
            stateDirectory: {world.Folder}/commands
            repositories:
              - name: platform
                url: {world.RepositoryUrl}
            """;

    private static ClusterManifest Read(string text) =>
        Assert.Single(new ManifestReader([new ToyKind()]).Read([new("box.yaml", "0", System.Text.Encoding.UTF8.GetBytes(text))]).Manifests);

    private static ClusterReport? Report(IHost host) => OperatorWorld.State(host).Clusters.Find("platform", Box);

    private static Task UntilAsync(OperatorWorld world, IHost host, Func<ClusterReport, bool> condition) =>
        OperatorWorld.UntilAsync(() => Task.FromResult(Report(host) is { } report && condition(report)), () => $"{Report(host)}");

    private async Task<ExitCode> RunAsync(params string[] arguments) => (ExitCode)await CommandLine.RunAsync(arguments, Create);

    private System.Collections.Immutable.ImmutableArray<IDomainModule> Create() => [.. Modules.Create(), new ToyModule(_system)];

    [GeneratedRegex("\"([^\"]+)\"")]
    private static partial Regex Quoted();
}
