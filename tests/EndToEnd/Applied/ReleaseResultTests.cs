using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>Checks that kubectl, Helm 3 and Helm 4 fail if a change cannot work, and succeed otherwise.</summary>
public sealed class ReleaseResultTests
{
    private const string Typo = "bakup: {schedule: '0 3 * * *'}";

    private static readonly (string Field, string Path)[] Typos =
    [
        (Typo, "spec.bakup"),
        ("storage: {size: 1Gi, storageClas: fast}", "spec.storage.storageClas"),
        ("resources: {limits: {memory: 256Mi, memroy: 1Gi}}", "spec.resources.limits.memroy"),
        ("tolerations: [{key: a, operator: Exists}, {kye: b}]", "spec.tolerations.kye"),
        (
            "podTemplate: {spec: {volumes: [{name: a, projected: {sources: [{downwardAPI: {items: [{fieldRef: {fieldPaht: a}}]}}]}}]}}",
            "spec.podTemplate.spec.volumes.projected.sources.downwardAPI.items.fieldRef.fieldPaht"
        ),
    ];

    [Fact]
    public async Task Misspelled_field_fails_at_once_and_an_invalid_object_can_still_be_deleted()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        var (valkey, earlier) = (new AppliedValkey(run, "shop"), new AppliedValkey(run, "earlier"));
        await run.HelmAsync(
            "install",
            AppliedRun.Release,
            Checkout.File("deploy", "chart"),
            "--create-namespace",
            "-n",
            OperatorAccess.Namespace,
            "--set=replicas=0,config.valkey.enabled=true"
        );
        await run.ApplyAsync(earlier.WriteManifest(Typo));
        await run.InstallOperatorAsync();

        foreach (var cluster in (TestedCluster[])[valkey, new AppliedEtcd(run, "orders")])
        {
            foreach (var (field, path) in Typos)
            {
                Assert.Contains(
                    $"unknown field {path}.",
                    await FailDryRunAsync(run, cluster.WriteManifest(field)),
                    StringComparison.Ordinal
                );
            }

            string[] unusual = ["resources: {limits: {memory: 1Gi, example.com/card: 1}}", "podLabels: {any: label}", "affinity: null"];
            await run.ApplyAsync(cluster.WriteManifest(unusual), "--server-side", "--dry-run=server");
        }

        var misspelledSetting = valkey.WriteManifest("config: {maxmemory-polcy: noeviction}");
        Assert.Contains("spec.config.maxmemory-polcy", await FailDryRunAsync(run, misspelledSetting), StringComparison.Ordinal);
        await run.ApplyAsync(EtcdManifestWithEverything.Text, "--server-side", "--dry-run=server");
        await run.ApplyAsync(misspelledSetting, "--server-side", "--dry-run=server", "--field-manager=gitops-operator");

        string[] deploy = ["upgrade", "--install", "shop", Checkout.File("examples", "chart"), "--atomic", "--set=valkey.size=1"];
        await run.Helm3Async([.. deploy, "--set=valkey.config.hz=20"]);
        await valkey.WaitForReadyAsync();
        var pods = await valkey.ListPodsAsync();
        Assert.Equal(4, (await run.PlanApplyAsync(valkey.WriteManifest(Typo))).ExitCode);
        Assert.Contains(
            "spec.bakup",
            await run.FailHelm3Async([.. deploy, "--set=valkey.bakup.schedule=0 3 * * *"]),
            StringComparison.Ordinal
        );
        Assert.Equal("1", await valkey.ReadAsync("{.metadata.generation}"));
        Assert.Equal(pods, await valkey.ListPodsAsync());

        await earlier.WaitForAsync("""{.status.conditions[?(@.type=="Stalled")].status}""", "True");
        await earlier.KubectlAsync("patch", "--type=merge", """--patch={"metadata": {"finalizers": ["example.com/hold"]}}""");
        await earlier.KubectlAsync("delete", "--wait=false");
        await earlier.KubectlAsync("patch", "--type=merge", """--patch={"metadata": {"finalizers": null}}""");
        await earlier.WaitForAsync("{.metadata.name}", "");
    }

    [Fact]
    public async Task Emptied_mapping_and_suspension_succeed_and_a_disabled_kind_is_no_longer_ready()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        var valkey = new AppliedValkey(run, "carts");

        await DeployAsync(run, valkey.WriteManifest("tls: {client: {mode: Required}}"));
        await DeployAsync(run, valkey.WriteManifest("tls: {}"));
        Assert.Equal("{}", await valkey.ReadAsync("{.spec.tls}"));

        var suspended = valkey.WriteManifest("tls: {}", "suspend: true");
        Assert.InRange((await run.PlanApplyAsync(suspended)).ExitCode, 0, 1);
        await DeployAsync(run, suspended);
        Assert.Equal("Suspended", await valkey.ReadAsync("{.status.phase}"));
        await DeployAsync(run, valkey.WriteManifest("tls: {}"));

        var pods = await valkey.ListPodsAsync();
        await run.InstallOperatorAsync("--set=config.valkey.enabled=false");
        await valkey.WaitForAsync("""{.status.conditions[?(@.type=="Ready")].status}""", "False");
        Assert.Contains("not enabled", await valkey.ReadStalledAsync(), StringComparison.Ordinal);

        await run.InstallOperatorAsync();
        await valkey.WaitForReadyAsync();
        Assert.Equal("", await valkey.ReadStalledAsync());
        Assert.Equal(pods, await valkey.ListPodsAsync());
    }

    [Fact]
    public async Task Change_behind_a_suspension_fails_its_release_and_the_rollback_keeps_the_suspension()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        var valkey = new AppliedValkey(run, "carts");
        await DeployAsync(run, valkey.WriteManifest());
        await DeployAsync(run, valkey.WriteManifest("suspend: true"));

        var chart = await run.WriteChartAsync(valkey.WriteManifest("suspend: true", "config: {hz: 20}"));
        await run.FailHelmAsync("upgrade", "shop", chart, "--rollback-on-failure");

        await valkey.WaitForReadyAsync();
        Assert.Equal("Suspended", await valkey.ReadAsync("{.status.phase}"));
        await DeployAsync(run, valkey.WriteManifest("config: {hz: 20}"));
    }

    [Fact]
    public async Task Object_stays_ready_during_an_upgrade_of_the_operator_but_not_after_its_uninstallation()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        var valkey = new AppliedValkey(run, "carts");
        await valkey.ApplyAndWaitAsync();
        const string Ready = """{.status.conditions[?(@.type=="Ready")]['status','lastTransitionTime']}""";
        var (ready, pods) = (await valkey.ReadAsync(Ready), await valkey.ListPodsAsync());

        // A user who applies the output of helm template also runs the hook.
        await run.InstallOperatorAsync("--set=podLabels.upgraded=now,config.namespaces={default}");
        string[] inNamespace = ["-n", OperatorAccess.Namespace];
        string[] onlyHook = ["--set=config.appliedObjects.enabled=true,config.namespaces={default}", "-s=templates/*/uninstall.yaml"];
        await run.ApplyAsync(await run.HelmAsync(["template", Checkout.File("deploy", "chart"), .. onlyHook, .. inNamespace]));
        string[] hook = ["pod/gitops-operator-uninstall", .. inNamespace];
        await run.KubectlAsync(["wait", "--for=jsonpath={.status.phase}=Succeeded", .. hook, TestWaitLimit.Argument]);
        Assert.Equal(ready, await valkey.ReadAsync(Ready));

        await run.UninstallOperatorAsync();
        await run.FailKubectlAsync("wait", "--for=condition=Ready", "valkey/carts", "--timeout=0");
        Assert.Contains("uninstalled", await valkey.ReadStalledAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("uninstall", await run.KubectlAsync("get", "clusterroles,clusterrolebindings"), StringComparison.Ordinal);

        await run.InstallOperatorAsync();
        await valkey.WaitForReadyAsync();
        Assert.Equal(pods, await valkey.ListPodsAsync());
    }

    [Fact]
    public async Task Release_of_only_the_application_succeeds_while_the_node_of_a_replica_is_down()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        var valkey = new AppliedValkey(run, "carts");
        await DeployAsync(run, valkey.WriteManifest("size: 3"));
        var operatorNode = await run.KubectlAsync("-n", OperatorAccess.Namespace, "get", "pods", "-o", "jsonpath={..nodeName}");
        var replicas = (await valkey.ReadAsync("""{.status.members[?(@.role=="replica")].name}""")).Split(' ');
        var nodes = await Task.WhenAll(
            replicas.Select(name => run.KubectlAsync("get", $"pod/{name}-0", "-o", "jsonpath={.spec.nodeName}"))
        );

        await run.Sandbox.Environment.InjectFaultAsync("node-down", nodes.First(node => node != operatorNode), AppliedRun.Token);
        await valkey.WaitForAsync("{.status.phase} {.status.ready}", "Blocked 2");
        await run.WhileOperatorIsDownAsync(() => Task.CompletedTask);

        await DeployAsync(run, $"{valkey.WriteManifest("size: 3")}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: application}}\n");
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));
        Assert.Equal("2 True", await valkey.ReadAsync("""{.status.ready} {.status.conditions[?(@.type=="Ready")].status}"""));
    }

    private static async Task DeployAsync(AppliedRun run, string manifests) =>
        await run.HelmAsync("upgrade", "--install", "shop", await run.WriteChartAsync(manifests), "--rollback-on-failure");

    private static async Task<string> FailDryRunAsync(AppliedRun run, string manifest) =>
        await run.FailKubectlAsync("apply", "--server-side", "--dry-run=server", "-f", await run.WriteFileAsync("typo.yaml", manifest));
}
