using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>Delivers clusters with a real Argo CD, and compares its results with the plans and with the servers.</summary>
public sealed class ArgoCdTests
{
    [Fact]
    public async Task Next_wave_starts_only_after_the_planned_change_of_an_applied_cluster()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        await using var argo = await ArgoCd.StartAsync(run);
        var application = await argo.CreateApplicationAsync("shop", "shop");
        var valkey = new AppliedValkey(run, "carts");

        await AssertPlanAsync(run, valkey.WriteManifest(), exitCode: 1, "1 member to add");
        await application.SyncAsync(await CommitWavesAsync(run, valkey.WriteManifest(), release: "1"));
        await valkey.AssertAppliedAsync(1);
        Assert.Equal("Healthy", (await application.ReadHealthAsync("carts")).Health);
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));

        await AssertPlanAsync(run, valkey.WriteManifest("size: 2"), exitCode: 1, "1 member to add");
        await application.SyncAsync(await CommitWavesAsync(run, valkey.WriteManifest("size: 2"), release: "2"));
        await valkey.AssertAppliedAsync(2);
        Assert.Equal("2", await ReadReleaseAsync(run));

        var pods = await valkey.ListPodsAsync();
        var misspelled = valkey.WriteManifest("size: 2", "bakup: {schedule: '0 3 * * *'}");
        await AssertPlanAsync(run, misspelled, exitCode: 4, "spec.bakup");
        await application.StartSyncAsync(await CommitWavesAsync(run, misspelled, release: "3"));
        Assert.Contains("unknown field spec.bakup", await application.WaitForSyncAsync("Failed"), StringComparison.Ordinal);
        Assert.Equal("2", await ReadReleaseAsync(run));
        Assert.Equal(pods, await valkey.ListPodsAsync());
        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));

        await application.SyncAsync(await CommitWavesAsync(run, valkey.WriteManifest("size: 2", "suspend: true"), release: "4"));
        Assert.Equal(("Suspended", "4"), (await valkey.ReadAsync("{.status.phase}"), await ReadReleaseAsync(run)));
    }

    [Fact]
    public async Task Next_wave_waits_until_the_operator_has_read_and_run_the_same_spec_from_Git()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        var etcd = new AppliedEtcd(run, "orders");
        var first = await CommitWavesAsync(run, etcd.WriteManifest(), release: "1", "clusters");
        await run.InstallOperatorAsync(run.WithRepository);
        await using var argo = await ArgoCd.StartAsync(run);
        var application = await argo.CreateApplicationAsync("shop", "clusters");

        // Argo CD applies on the client side over the mirror. The mirror's default values disappear, and the manifest's fields remain.
        await etcd.WaitForAsync("{.spec.suspend}", "false");
        await application.SyncAsync(first);
        await etcd.WaitForAsync("{.spec.size},{.spec.resources.limits.memory},{.spec.suspend}", "1,256Mi,");
        await etcd.AssertAppliedAsync(1);

        // The operator does not read this branch, so Argo CD is ahead until the merge.
        const string Memory = "resources: {limits: {memory: 320Mi}}";
        await run.Sandbox.Clone.BranchAsync("next", AppliedRun.Token);
        await application.StartSyncAsync(await CommitWavesAsync(run, etcd.WriteManifest(Memory), release: "2", "clusters"));
        await application.WaitForHealthAsync("orders", "Progressing", "differs from clusters/shop.yaml");
        Assert.Equal("1", await ReadReleaseAsync(run));
        Assert.Contains("1 member to restart", (await run.PlanAsync("--revision", "refs/heads/next")).Output, StringComparison.Ordinal);
        await run.Sandbox.Clone.PushAsAsync("refs/heads/main", AppliedRun.Token);
        await application.WaitForSyncAsync("Succeeded");
        await etcd.AssertAppliedAsync(1, "320Mi");

        await application.StartSyncAsync(await MergeAsync(etcd.WriteManifest(Memory, "backup: {schedule: nightly}"), release: "3"));
        await application.WaitForSyncAsync("Failed");
        await application.WaitForHealthAsync("orders", "Degraded", "spec.backup.schedule");
        Assert.Equal("2", await ReadReleaseAsync(run));

        await application.SyncAsync(await MergeAsync(etcd.WriteManifest(Memory, "hibernate: true"), release: "4"));
        Assert.Empty(await etcd.ListPodsAsync());

        var record = JsonNode.Parse(await run.KubectlAsync("get", "configmap/orders-record", "-o", @"jsonpath={.data.record\.json}"))!;
        var tombstone = $"gitops-operator.dev/tombstone: '{record["Record"]!["Incarnation"]}'";
        var deletion = TestedCluster.Annotate(etcd.WriteManifest(Memory, "deletionPolicy: Delete"), tombstone);
        await application.SyncAsync(await MergeAsync(deletion, release: "5"));
        Assert.Equal("", await run.KubectlAsync("get", "service/orders-client", "--ignore-not-found"));

        async Task<string> MergeAsync(string manifest, string release)
        {
            var commit = await CommitWavesAsync(run, manifest, release, "clusters");
            await run.Sandbox.Clone.PushAsAsync("refs/heads/main", AppliedRun.Token);
            return commit;
        }
    }

    [Fact]
    public async Task Prometheus_that_needs_an_approval_is_degraded_and_holds_the_next_wave()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.ApplyAsync(MonitoringCrds.Of("Prometheus", "prometheuses").GetRawText());
        await run.ApplyAsync(MonitoringCrds.Of("ServiceMonitor").GetRawText());
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, AppliedRun.Token);
        await run.InstallOperatorAsync(
            "--set=config.appliedObjects.kinds={Prometheus}",
            "--set=config.prometheus.enabled=true,config.prometheus.objectsFromCluster=true"
        );
        await using var argo = await ArgoCd.StartAsync(run);
        var application = await argo.CreateApplicationAsync("shop", "shop");
        var prometheus = new AppliedPrometheus(run, "main");
        await application.SyncAsync(await CommitWavesAsync(run, prometheus.WriteManifest("retention: 10d"), release: "1"));
        await prometheus.AssertAppliedAsync(1);

        await AssertPlanAsync(run, prometheus.WriteManifest("retention: 2d"), exitCode: 4, "gitops-operator.dev/approve");
        await application.StartSyncAsync(await CommitWavesAsync(run, prometheus.WriteManifest("retention: 2d"), release: "2"));

        await application.WaitForSyncAsync("Failed");
        await application.WaitForHealthAsync("main", "Degraded", "retention");
        Assert.Equal("1", await ReadReleaseAsync(run));
    }

    [Fact]
    public async Task Deleted_Application_of_the_operator_leaves_the_cluster_running_and_its_object_stalled()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await using var argo = await ArgoCd.StartAsync(run);
        await run.KubectlAsync("create", "namespace", OperatorAccess.Namespace);
        var source = $"helm: {{namespace: {OperatorAccess.Namespace}, valueFiles: [sandbox.yaml]}}";
        var application = await argo.CreateApplicationAsync(AppliedRun.Release, "chart", source);
        await application.SyncAsync(await run.CommitChartAsync());
        var valkey = new AppliedValkey(run, "carts");
        await valkey.ApplyAndWaitAsync();
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));
        var pods = await valkey.ListPodsAsync();

        await application.DeleteAsync();

        // Argo CD does not always wait for the pod of a post-delete hook.
        await valkey.WaitForAsync("""{.status.conditions[?(@.type=="Stalled")].reason}""", "Uninstalled");
        Assert.Equal(pods, await valkey.ListPodsAsync());
        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));
    }

    private static async Task AssertPlanAsync(AppliedRun run, string manifest, int exitCode, string text)
    {
        var plan = await run.PlanApplyAsync(manifest);
        Assert.Contains(text, plan.Output + plan.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, plan.ExitCode);
    }

    /// <summary>Commits a manifest, and a ConfigMap that stands for the application in the next wave.</summary>
    private static Task<string> CommitWavesAsync(AppliedRun run, string manifest, string release, string folder = "shop") =>
        run.CommitAsync(
            "shop.yaml",
            $$"""
            {{manifest}}---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: application, annotations: {argocd.argoproj.io/sync-wave: "1"} }
            data: {release: "{{release}}"}
            """,
            folder
        );

    private static Task<string> ReadReleaseAsync(AppliedRun run) =>
        run.KubectlAsync("get", "configmap/application", "--ignore-not-found", "-o", "jsonpath={.data.release}");
}
