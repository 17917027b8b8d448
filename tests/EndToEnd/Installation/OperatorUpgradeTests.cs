using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>Replaces a released operator with this one, while a cluster of each workload type is running.</summary>
[Tier(Tier.Nightly)]
public sealed partial class OperatorUpgradeTests
{
    private const string FirstRelease = "51694e104";
    private const string LastRelease = "ec969aeb5";
    private const string Backup = "backup: {schedule: '0 3 1 1 *'}";

    private static CancellationToken Token => ValkeyRun.Token;

    /// <summary>The clusters besides Valkey. Each manifest has the same file name as its status.</summary>
    private static Dictionary<string, string> OtherManifestsByFile =>
        new()
        {
            ["orders.yaml"] = $$"""
                apiVersion: gitops-operator.dev/v1alpha1
                kind: EtcdCluster
                metadata: {name: orders}
                spec:
                  size: 3
                  version: {{Binaries.Etcd(Binaries.Newer)}}
                  storage: {size: 1Gi}
                  tls: {}
                """,
            ["prometheus-main.yaml"] = string.Join(
                "\n---\n",
                PrometheusManifests.WritePrometheus(Binaries.FindLatest("prometheus"), more: "  enableRemoteWriteReceiver: true"),
                PrometheusManifests.OwnMonitor,
                PrometheusManifests.Rule("targets", "count(up)")
            ),
            ["prometheusagent-edge.yaml"] = $$"""
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: PrometheusAgent
                metadata: {name: edge}
                spec:
                  version: v{{Binaries.FindLatest("prometheus")}}
                  serviceAccountName: prometheus
                  serviceMonitorSelector: {}
                  remoteWrite: [{url: "http://prometheus-operated.default.svc:9090/api/v1/write"}]
                """,
            ["alertmanager-main.yaml"] = AlertmanagerRunHelpers.WriteAlertmanager(replicas: 2),
        };

    [Fact]
    public async Task Upgrade_restarts_no_pod_closes_no_connection_and_changes_no_record()
    {
        await using var run = await ValkeyRun.StartWithoutOperatorAsync(release: await BuildReleaseAsync(LastRelease));
        run.Sandbox.Environment.StartOperator();
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, Token);
        var manifest = run.Carts.WriteManifest(3, fields: "config: {maxmemory-policy: volatile-lru}");
        await CommitAsync(run, manifest, comment: "");
        var before = await ReadPodsAndRecordsAsync(run);
        Assert.All(before, Assert.NotEmpty);
        await run.Carts.StartWritingAsync();

        var blockedClient = run.Carts.SendAsync("BLPOP", "upgrade", "0");
        await run.WaitUntilAsync("a blocked client", async () =>
            (await run.Carts.SendAsync("INFO", "clients")).Contains("blocked_clients:1", StringComparison.Ordinal)
        );

        await UpgradeAsync(run);
        await CommitAsync(run, manifest, comment: "\n# A changed file makes the new operator report a revision.\n");

        Assert.Equal(before, await ReadPodsAndRecordsAsync(run));
        Assert.Equal("hz\n4", await run.Carts.AdministerAsync(0, "CONFIG", "GET", "hz"));
        await run.Carts.SendAsync("LPUSH", "upgrade", "done");
        Assert.Equal("upgrade\ndone", await blockedClient);

        // The released pods also take part in the rollout that enables the newer features.
        const string Users = "auth: {users: [{name: reports, password: {secret: valkey-carts-auth}, rules: +@read}]}";
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: [Users, "tls: {client: {mode: Allowed}}"]));
        Assert.Empty(await run.Carts.FindLostWritesAsync());
    }

    [Fact]
    public async Task Backups_of_the_release_are_listed_and_restored()
    {
        await using var run = await ValkeyRun.StartWithoutOperatorAsync(release: await BuildReleaseAsync());
        run.Sandbox.Environment.StartOperator();
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, Token);
        await CommitAsync(run, run.Carts.WriteManifest(3, fields: "tls: {client: {mode: Allowed}}"), comment: "");
        await run.Carts.SendAsync("SET", "before", "the upgrade");
        string[] fields = ["tls: {client: {mode: Allowed}}", Backup];
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: fields));
        await ValkeyBackups.WaitForSuccessAsync(run);
        var kubeconfig = run.Sandbox.Environment.Kubeconfig;
        var (etcdBackups, valkeyBackups) = (
            new BackupCommands(kubeconfig, "etcd/orders", Token),
            new BackupCommands(kubeconfig, "valkey/carts", Token)
        );
        await etcdBackups.TakeAsync();
        await run.KubectlAsync("wait", "--for=delete", "pod/orders-snapshot", "pod/valkey-carts-backup", TestWaitLimit.Argument);
        var before = await ReadPodsAndRecordsAsync(run);

        await UpgradeAsync(run);
        await CommitAsync(run, run.Carts.WriteManifest(3, fields: fields), comment: "\n# A changed file makes the new operator report.\n");

        Assert.Equal(before, await ReadPodsAndRecordsAsync(run));
        await run.Carts.SendAsync("FLUSHALL");
        var restore = run.Carts.WriteManifest(3, fields: [.. fields, Assert.Single(await valkeyBackups.ListAsync()).RestoreLines[0]]);
        await run.CommitAsync(
            ValkeyRun.Annotate(restore, "approve", (await run.CommitAsync(restore, "needs-approval")).Blocked!.Remediation)
        );
        Assert.Equal("the upgrade", await run.Carts.SendAsync("GET", "before"));
        var copy = OtherManifestsByFile["orders.yaml"].Replace("name: orders", "name: copy", StringComparison.Ordinal);
        var etcdRestore = Assert.Single(await etcdBackups.ListAsync()).RestoreLines[0];
        await File.WriteAllTextAsync(Path.Combine(run.Sandbox.Clone.Folder, "clusters", "copy.yaml"), $"{copy}\n  {etcdRestore}\n", Token);
        await run.Sandbox.Clone.PushAsync("Restore etcd", Token);
        await run.WaitForTextAsync("status/default/copy.yaml", "phase: Converged");
    }

    [Fact]
    public async Task Repository_in_the_removed_render_mode_is_repaired_and_applies_nothing_until_render_is_set()
    {
        await using var run = await ValkeyRun.StartWithoutOperatorAsync(release: await BuildReleaseAsync());
        await ReplaceSettingAsync(run, "path: clusters", "path: clusters\n    render: kustomizeV1");
        run.Sandbox.Environment.StartOperator();
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, Token);
        await CommitAsync(run, run.Carts.WriteManifest(3), comment: "");
        await run.Carts.SendAsync("SET", "before", "the upgrade");
        var before = await ReadPodsAndRecordsAsync(run);

        // The released operator read this setting as kustomizeV1, so it is no consent to the current mode.
        await ReplaceSettingAsync(run, "render: kustomizeV1", "render: kustomize");
        await run.Sandbox.Environment.KillOperatorAsync();
        var commit = await run.PushAsync(run.Carts.WriteManifest(3, fields: "config: {maxmemory-policy: volatile-lru}"));
        run.Sandbox.Environment.StartOperator([DemoPrograms.Beside.Operator]);
        await run.WaitForTextAsync("README.md", "applies nothing new");
        await AssertServicesAreRepairedAsync(run, "orders-client", "valkey-carts", "prometheus-operated", "alertmanager-operated");

        Assert.Equal(before, await ReadPodsAndRecordsAsync(run));
        Assert.DoesNotContain("volatile-lru", await run.Carts.SendAsync("INFO", "memory"), StringComparison.Ordinal);

        await ReplaceSettingAsync(run, "render: kustomize", "render: kustomizeV2");
        await UpgradeAsync(run);
        await run.WaitAsync(rule: null, commit);

        Assert.Contains("volatile-lru", await run.Carts.SendAsync("INFO", "memory"), StringComparison.Ordinal);
        Assert.Equal("the upgrade", await run.Carts.SendAsync("GET", "before"));
        Assert.Equal(before[0], (await ReadPodsAndRecordsAsync(run))[0]);
    }

    private static async Task AssertServicesAreRepairedAsync(ValkeyRun run, params string[] names)
    {
        run.Sandbox.MayHaveDrift = true;
        var services = await run.KubectlAsync("get", "services", "-o", "name");
        await run.KubectlAsync(["delete", "--wait=false", "service", .. names]);
        await run.WaitUntilAsync("the deleted Services", async () => await run.KubectlAsync("get", "services", "-o", "name") == services);
    }

    private static async Task ReplaceSettingAsync(ValkeyRun run, string oldText, string newText)
    {
        var file = Path.Combine(run.Sandbox.EnvironmentFolder, "operator.yaml");
        var configuration = await File.ReadAllTextAsync(file, Token);
        await File.WriteAllTextAsync(file, configuration.Replace(oldText, newText, StringComparison.Ordinal), Token);
    }

    private static async Task UpgradeAsync(ValkeyRun run)
    {
        await run.Sandbox.Environment.KillOperatorAsync();
        run.Sandbox.Environment.StartOperator([DemoPrograms.Beside.Operator]);
    }

    /// <summary>Returns the folder of a built checkout of the release, which later runs reuse.</summary>
    internal static async Task<string> BuildReleaseAsync(string release = FirstRelease)
    {
        const string Script = """
            [ ! -e "$3/built" ] || exit 0
            "$1/scripts/extract-commit.sh" "$2" "$3" && "$3/scripts/build.sh" operator && touch "$3/built"
            """;
        var folder = Checkout.File(".cache", "releases", release);
        await ProgramRun.OutputAsync(["bash", "-c", Script, "-", Checkout.Root, release, folder], null, Token);
        return folder;
    }

    private static async Task CommitAsync(ValkeyRun run, string valkeyManifest, string comment)
    {
        foreach (var (file, manifest) in OtherManifestsByFile)
        {
            await File.WriteAllTextAsync(Path.Combine(run.Sandbox.Clone.Folder, "clusters", file), manifest + comment, Token);
        }

        var revision = (await run.CommitAsync(valkeyManifest + comment)).Revision;
        foreach (var file in OtherManifestsByFile.Keys)
        {
            await run.Sandbox.UntilFileAsync(
                $"status/default/{file}",
                $"convergence of {file}",
                text => text is not null && StatusFile.Parse(text) is { Phase: "Converged" } status && status.Revision == revision,
                Token
            );
        }
    }

    private static async Task<string[]> ReadPodsAndRecordsAsync(ValkeyRun run) =>
        [
            await run.KubectlAsync("get", "pods", "-o", "jsonpath={.items[*].metadata.uid} {..restartCount}"),
            ExpectedChangeRegex()
                .Replace(
                    await run.KubectlAsync("get", "configmap", "valkey-carts-record", "orders-record", "-o", "jsonpath={.items[*].data}"),
                    ""
                ),
            await run.KubectlAsync(
                "get",
                "statefulsets",
                "-l",
                "app.kubernetes.io/name notin (etcd, valkey)",
                "-o",
                "jsonpath={.items[*].metadata.annotations}"
            ),
        ];

    /// <summary>
    /// A record names the commit and the blob of its manifest, which the comment changes. Valkey's new default settings count as one
    /// applied change.
    /// </summary>
    [GeneratedRegex(@"\b[0-9a-f]{40}\b|(?:hz 4|active-expire-effort 7)\\+n|(?<=AppliedCount\W+)\d+")]
    private static partial Regex ExpectedChangeRegex();
}
