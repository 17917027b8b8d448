using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>
/// Manages clusters with only kubectl and Helm. Each assertion after a command that waits is made at once, because the command must not
/// return before its change is complete.
/// </summary>
public sealed class ApplicationTests
{
    private static readonly string ExampleChart = Checkout.File("examples", "chart");

    [Fact]
    [Tier(Tier.Test)]
    public async Task Key_of_an_application_survives_the_reinstallation_of_its_chart()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        var valkey = new AppliedValkey(run, "shop");

        await run.HelmAsync(Deploy(size: 1));
        await valkey.AssertAppliedAsync(1);
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));
        await run.WaitUntilAsync("the application's first write", async () => await valkey.SendAsync("EXISTS", "visits") == "1");

        await UninstallAsync(run, valkey);

        await run.HelmAsync(Deploy(size: 1));
        await valkey.AssertAppliedAsync(1);
        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));
    }

    [Fact]
    public async Task Valkey_of_an_application_follows_kubectl_and_Helm()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        var valkey = new AppliedValkey(run, "shop");

        await run.HelmAsync(Deploy(size: 2));
        await valkey.AssertAppliedAsync(2);
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));

        await ScaleAsync(valkey, 3);
        await AssertKubectlDescribesAsync(run, valkey, "valkey");

        // As with a Deployment, kubectl scale has taken the size's field from Helm.
        await run.HelmAsync([.. Deploy(size: 2, memory: "320Mi"), "--force-conflicts"]);
        await valkey.AssertAppliedAsync(2, "320Mi");

        await run.HelmAsync("rollback", "shop", "1", "--wait");
        await valkey.AssertAppliedAsync(2);

        var pods = await valkey.ListPodsAsync();
        Assert.Contains("szie", await run.FailHelmAsync([.. Deploy(size: 2), "--set=valkey.szie=3"]), StringComparison.Ordinal);
        await AssertInvalidChangeFailsAsync(
            run,
            valkey,
            [.. Deploy(size: 2), "--set=valkey.config.maxmemory-policy=lur"],
            "maxmemory-policy"
        );
        Assert.Equal(pods, await valkey.ListPodsAsync());

        await UninstallAsync(run, valkey);
        await run.HelmAsync(Deploy(size: 2));
        await valkey.AssertAppliedAsync(2);
        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));

        // The restart of a single member without a volume erases its keys.
        var cache = new AppliedValkey(run, "pages");
        string[] resized = ["storage: {ephemeral: true, persistence: false}", "resources: {limits: {memory: 320Mi}}"];
        await run.HelmAsync(await DeployAsync(run, cache, resized[0]));
        await ApproveAsync(run, cache, resized);
        await cache.AssertAppliedAsync(1, "320Mi");
    }

    [Fact]
    public async Task Etcd_of_an_application_follows_kubectl_and_Helm()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        var etcd = new AppliedEtcd(run, "orders");

        await run.HelmAsync(await DeployAsync(run, etcd));
        await etcd.AssertAppliedAsync(1);
        await etcd.SendAsync("put", "order", "paid");

        await ScaleAsync(etcd, 3);
        await AssertKubectlDescribesAsync(run, etcd, "etcdcluster");

        await run.HelmAsync(await DeployAsync(run, etcd, "size: 3", "resources: {limits: {memory: 320Mi}}"));
        await etcd.AssertAppliedAsync(3, "320Mi");

        await run.HelmAsync("rollback", "orders", "1", "--wait", "--force-conflicts");
        await etcd.AssertAppliedAsync(1);

        var pods = await etcd.ListPodsAsync();
        Assert.Contains("szie", await run.FailHelmAsync(await DeployAsync(run, etcd, "szie: 3")), StringComparison.Ordinal);
        await AssertInvalidChangeFailsAsync(run, etcd, await DeployAsync(run, etcd, "backup: {schedule: nightly}"), "spec.backup.schedule");
        Assert.Equal(pods, await etcd.ListPodsAsync());

        await UninstallAsync(run, etcd);
        await run.HelmAsync(await DeployAsync(run, etcd));
        await etcd.AssertAppliedAsync(1);
        Assert.Equal("paid", await etcd.GetAsync("order"));

        var backups = new BackupCommands(run.Sandbox.Environment.Kubeconfig, "etcd/orders", AppliedRun.Token);
        await backups.TakeAsync();
        await etcd.SendAsync("put", "order", "lost");
        await ApproveAsync(run, etcd, (await backups.ListAsync())[0].RestoreLines[0]);
        await etcd.AssertAppliedAsync(1);
        Assert.Equal("paid", await etcd.GetAsync("order"));
    }

    [Fact]
    public async Task Prometheus_is_created_changed_deleted_and_resumed_with_its_samples()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.ApplyAsync(MonitoringCrds.Of("Prometheus", "prometheuses").GetRawText());
        await run.ApplyAsync(MonitoringCrds.Of("ServiceMonitor").GetRawText());
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, AppliedRun.Token);
        await run.InstallOperatorAsync(
            "--set=config.appliedObjects.kinds={Prometheus}",
            "--set=config.prometheus.enabled=true,config.prometheus.objectsFromCluster=true"
        );
        var (prometheus, foreign) = (new AppliedPrometheus(run, "main"), new AppliedPrometheus(run, "foreign", "prometheus-operator"));

        await run.ApplyAsync(PrometheusManifests.OwnMonitor);
        await run.ApplyAsync(foreign.WriteManifest());
        await prometheus.ApplyAndWaitAsync();
        await prometheus.AssertAppliedAsync(1);
        JsonArray samples = [];
        await run.WaitUntilAsync("the first sample", async () => (samples = await prometheus.QueryAsync("up")).Count > 0);
        var time = $"{samples[0]!["value"]![0]}";

        string[] resized = ["resources: {limits: {memory: 320Mi}}"];
        await prometheus.ApplyAndWaitAsync(resized);
        await prometheus.AssertAppliedAsync(1, "320Mi");

        await prometheus.ApplyAndWaitAsync([.. resized, "paused: true"]);
        await run.ApplyAsync(prometheus.WriteManifest("paused: true"));
        await prometheus.KubectlAsync("wait", "--for=condition=Stalled", TestWaitLimit.Argument);
        await prometheus.ApplyAndWaitAsync(resized);

        var volumes = await prometheus.ListVolumesAsync();
        await prometheus.KubectlAsync("delete");
        await prometheus.WaitForStopAsync();
        Assert.Equal(Assert.Single(volumes), Assert.Single(await prometheus.ListVolumesAsync()));

        await prometheus.ApplyAndWaitAsync(resized);
        Assert.NotEmpty(await prometheus.QueryAsync($"up @ {time}"));
        Assert.Empty(await foreign.ListPodsAsync());

        await run.InstallOperatorAsync();
        await prometheus.KubectlAsync("wait", "--for=condition=Stalled", TestWaitLimit.Argument);
    }

    /// <summary>Returns the Helm arguments that install or upgrade the example application.</summary>
    private static string[] Deploy(int size, string memory = "256Mi") =>
        ["upgrade", "--install", "shop", ExampleChart, "--wait", $"--set=valkey.size={size},valkey.resources.limits.memory={memory}"];

    /// <summary>Returns the Helm arguments that install or upgrade a chart with only the cluster.</summary>
    private static async Task<string[]> DeployAsync(AppliedRun run, TestedCluster cluster, params string[] fields) =>
        ["upgrade", "--install", cluster.Name, await run.WriteChartAsync(cluster.WriteManifest(fields)), "--wait"];

    private static async Task ScaleAsync(TestedCluster cluster, int size)
    {
        await cluster.KubectlAsync("scale", $"--replicas={size}");
        await cluster.WaitForReadyAsync();
        await cluster.AssertAppliedAsync(size);
        Assert.Equal($"{size} {size}", await cluster.KubectlAsync("get", "--subresource=scale", "-o", "jsonpath={..replicas}"));
    }

    private static async Task AssertKubectlDescribesAsync(AppliedRun run, TestedCluster cluster, string kind)
    {
        Assert.Matches(@"DESCRIPTION:\s+\w+ \w+", await run.KubectlAsync("explain", $"{kind}.spec.storage.size"));
        Assert.Matches($@"(?m)^{cluster.Name} +3 +3 +[0-9.]+ +Converged ", await cluster.KubectlAsync("get"));
        Assert.Matches(@"Events:\n(.*\n){2} +Normal ", await cluster.KubectlAsync("describe"));
    }

    /// <summary>The API server accepts the change, so only the operator's status can make Helm fail.</summary>
    private static async Task AssertInvalidChangeFailsAsync(AppliedRun run, TestedCluster cluster, string[] deploy, string field)
    {
        await run.FailHelmAsync(deploy);
        Assert.Contains(field, await cluster.ReadStalledAsync(), StringComparison.Ordinal);
        await run.WaitUntilAsync($"a warning about {field}", async () =>
            (await cluster.KubectlAsync("describe")).Split("\nEvents:")[1].Contains(field, StringComparison.Ordinal)
        );
    }

    /// <summary>Helm must fail for a change that needs an approval, and must not see that failure again after the approval.</summary>
    private static async Task ApproveAsync(AppliedRun run, TestedCluster cluster, params string[] fields)
    {
        var pods = await cluster.ListPodsAsync();
        await run.FailHelmAsync(await DeployAsync(run, cluster, fields));
        var message = await cluster.ReadStalledAsync();
        Assert.DoesNotContain("commit", message, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(pods, await cluster.ListPodsAsync());

        await run.HelmAsync(await DeployAsync(run, cluster, [.. fields, $"approve: '{TestedCluster.FindApproval(message)}'"]));
    }

    private static async Task UninstallAsync(AppliedRun run, TestedCluster cluster)
    {
        var volumes = await cluster.ListVolumesAsync();
        await run.HelmAsync("uninstall", cluster.Name, "--wait");
        await cluster.WaitForStopAsync();
        Assert.NotEmpty(volumes);
        Assert.Equal(volumes, await cluster.ListVolumesAsync());
    }
}
