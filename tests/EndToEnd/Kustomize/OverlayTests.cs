using GitOpsOperator.TestKit.GitHub;
using static GitOpsOperator.EndToEnd.Tests.Kustomize.KustomizeManifests;

namespace GitOpsOperator.EndToEnd.Tests.Kustomize;

/// <summary>Tests real etcd and Prometheus processes with a repository that uses Kustomize and Flux.</summary>
public sealed class OverlayTests
{
    private const int PullRequest = 7;
    private const string Summary = "status/README.md";

    [GitHubFact]
    public async Task Etcd_follows_a_reviewed_patch_and_survives_a_broken_build_and_a_restart()
    {
        const string Status = "status/shop/orders.yaml";
        const string BuildError = "no matches for Id EtcdCluster";
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await KustomizeRun.CreateAsync(forge);
        await run.KubectlAsync("create", "namespace", "shop");
        var first = await run.CommitAsync(
            ("base/kustomization.yaml", "resources: [orders.yaml]"),
            ("base/orders.yaml", WriteEtcd(size: 5)),
            ("clusters/kustomization.yaml", "{namespace: shop, resources: [../base], patches: [{path: size.yaml}]}"),
            SizePatch("orders", "size: 1")
        );
        run.StartOperator();
        await run.WaitForConvergedAsync(Status, first, members: 1);

        var head = await run.OpenPullRequestAsync(forge, PullRequest, SizePatch("orders", "size: 3"));
        await run.WaitForCommentAsync(forge, PullRequest, "add member orders-2 as a learner");
        Assert.Equal(1, await run.CountVotersAsync("shop"));
        await run.MergeAsync(forge, PullRequest);
        await run.WaitForConvergedAsync(Status, head, members: 3);
        await run.WaitForCommentAsync(forge, PullRequest, "**Done:");
        Assert.Equal(3, await run.CountVotersAsync("shop"));
        Assert.Single(forge.CommentsBy(FakeGitHub.Login, PullRequest));
        var workloads = await run.ListWorkloadsAsync();

        // Without its patch, the cluster would grow to the five members of the base.
        await run.CommitAsync(SizePatch("misspelled", "size: 3"));
        var summary = await run.WaitForStatusAsync(Summary, text => text.Contains(BuildError, StringComparison.Ordinal));
        Assert.Contains("misspelled", summary, StringComparison.Ordinal);
        Assert.Equal(workloads, await run.ListWorkloadsAsync());

        await run.RestartOperatorAsync();
        await run.WaitForLogAsync(BuildError);

        // Changing the grace period proves that the operator applied the repaired build, and it restarts no member.
        var repaired = await run.CommitAsync(SizePatch("orders", "size: 3, grace: 5m"));
        await run.WaitForConvergedAsync(Status, repaired, members: 3);
        await run.WaitForStatusAsync(Summary, text => !text.Contains(BuildError, StringComparison.Ordinal));
        Assert.Equal(workloads, await run.ListWorkloadsAsync());
        Assert.Equal(3, await run.CountVotersAsync("shop"));
        Assert.Empty(forge.Faults);
    }

    [GitHubFact]
    public async Task Etcd_follows_a_reviewed_change_behind_an_ApplicationSet()
    {
        const string Status = "status/shop/orders.yaml";
        const string Set = """
            apiVersion: argoproj.io/v1alpha1
            kind: ApplicationSet
            metadata: {name: teams, namespace: argocd}
            spec:
              generators:
                - git: {repoURL: 'https://git.example/a.git', directories: [{path: 'teams/*'}]}
              template:
                metadata: {name: '{{path.basename}}'}
                spec:
                  source: {repoURL: 'https://git.example/a.git', path: '{{path}}'}
                  destination: {name: in-cluster, namespace: '{{path.basename}}'}
            """;
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await KustomizeRun.CreateAsync(forge, settings: "formerUrls: ['https://git.example/a.git']");
        await run.KubectlAsync("create", "namespace", "shop");
        var first = await run.CommitAsync(("clusters/set.yaml", Set), ("teams/shop/orders.yaml", WriteEtcd(size: 1)));
        run.StartOperator();
        await run.WaitForConvergedAsync(Status, first, members: 1);

        var head = await run.OpenPullRequestAsync(forge, PullRequest, ("teams/shop/orders.yaml", WriteEtcd(size: 3)));
        await run.WaitForCommentAsync(forge, PullRequest, "add member orders-2 as a learner");
        await run.MergeAsync(forge, PullRequest);

        await run.WaitForConvergedAsync(Status, head, members: 3);
        await run.WaitForCommentAsync(forge, PullRequest, "**Done:");
        Assert.Equal(3, await run.CountVotersAsync("shop"));
    }

    [GitHubFact]
    public async Task Prometheus_follows_a_reviewed_variable_of_a_Flux_Kustomization()
    {
        const string Status = "status/metrics/prometheus-main.yaml";
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await KustomizeRun.CreateAsync(forge);
        await run.KubectlAsync("create", "namespace", "metrics");
        var first = await run.CommitAsync(
            ("apps/metrics/kustomization.yaml", "resources: [prometheus.yaml]"),
            ("apps/metrics/prometheus.yaml", WritePrometheus("  replicas: ${REPLICAS}\n  externalLabels:\n    region: ${REGION}")),
            FluxKustomization(replicas: 1)
        );
        run.StartOperator();
        await run.WaitForConvergedAsync(Status, first, members: 1);

        var head = await run.OpenPullRequestAsync(forge, PullRequest, FluxKustomization(replicas: 2));
        await run.WaitForCommentAsync(forge, PullRequest, "1 replica to add");
        Assert.Equal("pod/prometheus-main-0", (await run.KubectlAsync("-n", "metrics", "get", "pods", "-o", "name")).Trim());
        await run.MergeAsync(forge, PullRequest);
        await run.WaitForConvergedAsync(Status, head, members: 2);
        await run.WaitForCommentAsync(forge, PullRequest, "**Done:");

        var loaded = await run.ReadPrometheusConfigurationAsync("metrics", "prometheus-main-1");
        Assert.Contains("region: north", loaded, StringComparison.Ordinal);
        Assert.Single(forge.CommentsBy(FakeGitHub.Login, PullRequest));
        Assert.Empty(forge.Faults);
    }

    [Fact]
    public async Task Switch_from_plain_rendering_to_an_equivalent_Kustomize_build_keeps_workloads()
    {
        const string EtcdStatus = "status/default/orders.yaml";
        const string PrometheusStatus = "status/default/prometheus-main.yaml";
        const string Resources = "resources: [orders.yaml, prometheus.yaml]";
        await using var run = await KustomizeRun.CreateAsync(settings: "render: plain");
        var first = await run.CommitAsync(
            ("clusters/kustomization.yaml", Resources),
            ("clusters/orders.yaml", WriteEtcd()),
            ("clusters/prometheus.yaml", WritePrometheus())
        );
        run.StartOperator();
        await run.WaitForConvergedAsync(EtcdStatus, first, members: 1);
        await run.WaitForConvergedAsync(PrometheusStatus, first, members: 1);
        var workloads = await run.ListWorkloadsAsync();

        await run.RestartOperatorAsync(whileStopped: run.SwitchToKustomizeAsync);
        await run.WaitForLogAsync($"revision {first}");

        // These patches take effect only if the operator runs a Kustomize build. Neither patch requires a restart.
        var patched = await run.CommitAsync(
            (
                "clusters/kustomization.yaml",
                $$"""
                {{Resources}}
                patches:
                  - target: {kind: EtcdCluster}
                    patch: "- {op: add, path: /spec/grace, value: 5m}"
                  - target: {kind: Prometheus}
                    patch: "- {op: add, path: /spec/externalLabels, value: {region: north} }"
                """
            )
        );
        await run.WaitForConvergedAsync(EtcdStatus, patched, members: 1);
        await run.WaitForConvergedAsync(PrometheusStatus, patched, members: 1);
        await run.WaitForTextAsync(() => run.KubectlAsync("get", "etcdcluster", "orders", "-o", "jsonpath={.spec.grace}"), "5m");
        await run.WaitForTextAsync(() => run.ReadPrometheusConfigurationAsync("default", "prometheus-main-0"), "region: north");
        Assert.Equal(workloads, await run.ListWorkloadsAsync());
    }

    private static (string, string) SizePatch(string name, string fields) =>
        (
            "clusters/size.yaml",
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{name}}}
            spec: { {{fields}} }
            """
        );

    private static (string, string) FluxKustomization(int replicas) =>
        (
            "clusters/metrics.yaml",
            $$"""
            apiVersion: kustomize.toolkit.fluxcd.io/v1
            kind: Kustomization
            metadata: {name: metrics, namespace: flux-system}
            spec:
              sourceRef: {kind: GitRepository, name: flux-system}
              path: ./apps/metrics
              targetNamespace: metrics
              postBuild:
                substitute: {REPLICAS: "{{replicas}}", REGION: north}
            """
        );
}
