namespace GitOpsOperator.EndToEnd.Tests.Applied;

public sealed class AppliedDeletionTests
{
    private static readonly string[] DeleteEverything = ["deletionPolicy: Delete", "deleteVolumes: true"];

    [Fact]
    public async Task Deleted_object_has_the_effect_of_its_last_deletion_policy()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        await run.KubectlAsync("create", "namespace", "shop");
        var (stopped, retained, erased) = (
            new AppliedValkey(run, "stopped"),
            new AppliedValkey(run, "retained"),
            new AppliedValkey(run, "erased")
        );
        var evicted = new AppliedValkey(run, "evicted", "shop");
        string[] manifests =
        [
            stopped.WriteManifest(),
            retained.WriteManifest("deletionPolicy: Retain"),
            erased.WriteManifest(DeleteEverything),
            evicted.WriteManifest(),
        ];
        AppliedValkey[] clusters = [stopped, retained, erased, evicted];
        await ApplyAllAsync();
        await Assert.AllAsync(clusters, async cluster => Assert.Equal("OK", await cluster.SendAsync("SET", "cart", "full")));
        var (retainedPods, stoppedVolumes) = (await retained.ListPodsAsync(), await stopped.ListVolumesAsync());

        await run.WhileOperatorIsDownAsync(() => stopped.KubectlAsync("delete"));
        await stopped.WaitForStopAsync();
        Assert.Equal("full", await erased.SendAsync("GET", "cart"));

        await retained.KubectlAsync("delete");
        var record = await run.KubectlAsync("get", "configmap/valkey-erased-applied", "-o", @"jsonpath={.data.record\.json}");
        await erased.KubectlAsync("annotate", $"gitops-operator.dev/tombstone={JsonNode.Parse(record)!["clusterUid"]}");
        await erased.KubectlAsync("delete");
        await run.KubectlAsync("delete", "namespace", "shop");
        await erased.WaitForStopAsync();
        await run.WaitUntilAsync("the deletion of the PVC", async () => (await erased.ListVolumesAsync()).Length == 0);
        Assert.Equal(stoppedVolumes, await stopped.ListVolumesAsync());

        await run.KubectlAsync("create", "namespace", "shop");
        await ApplyAllAsync();
        Assert.Equal(["full", "full", "", ""], await Task.WhenAll(clusters.Select(cluster => cluster.SendAsync("GET", "cart"))));
        Assert.Equal(retainedPods, await retained.ListPodsAsync());

        async Task ApplyAllAsync()
        {
            await run.ApplyAsync(string.Join("---\n", manifests));
            await Task.WhenAll(clusters.Select(cluster => cluster.WaitForReadyAsync()));
        }
    }

    [Fact]
    public async Task No_pod_stops_without_the_CRDs_the_feature_or_the_operator()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.InstallOperatorAsync();
        var (valkey, etcd) = (new AppliedValkey(run, "carts"), new AppliedEtcd(run, "orders"));
        await ApplyBothAsync();
        var pods = await TestedCluster.ListPodsAsync([valkey, etcd]);
        string[] deleteCrds = ["delete", "crd", "valkeys.gitops-operator.dev", "etcdclusters.gitops-operator.dev"];

        // The operator keeps repairing the clusters, also after a restart.
        await run.KubectlAsync(deleteCrds);
        await AssertRepairAsync(run, "service/valkey-carts");
        await run.WhileOperatorIsDownAsync(() => Task.CompletedTask);
        await AssertRepairAsync(run, "service/orders-client");
        await CreateCrdsAsync(run);
        await AssertNoPodStoppedAsync();

        await run.WhileOperatorIsDownAsync(async () =>
        {
            await run.KubectlAsync(deleteCrds);
            await CreateCrdsAsync(run);
        });
        await AssertNoPodStoppedAsync();

        // The cluster from Git shows that the operator has run without the feature.
        var fromGit = new AppliedValkey(run, "pages");
        await run.CommitAsync("pages.yaml", fromGit.WriteManifest());
        await run.InstallOperatorAsync("--take-ownership", "--set=config.appliedObjects.enabled=false", run.WithRepository);
        await fromGit.WaitForAsync("{.status.phase}", "Converged");
        const string Conditions = """{.status.conditions[?(@.type=="Ready")].status} {.status.conditions[?(@.type=="Stalled")].status}""";
        await Task.WhenAll(valkey.WaitForAsync(Conditions, "False True"), etcd.WaitForAsync(Conditions, "False True"));
        Assert.StartsWith("Nothing repairs", await valkey.ReadStalledAsync(), StringComparison.Ordinal);
        await run.UninstallOperatorAsync();
        Assert.Equal("carts orders", $"{await valkey.ReadAsync("{.metadata.name}")} {await etcd.ReadAsync("{.metadata.name}")}");
        await run.InstallOperatorAsync();
        await AssertNoPodStoppedAsync();

        await valkey.ApplyAndWaitAsync("size: 2");
        await valkey.AssertAppliedAsync(2);

        async Task ApplyBothAsync()
        {
            await run.ApplyAsync($"{valkey.WriteManifest(DeleteEverything)}---\n{etcd.WriteManifest(DeleteEverything)}");
            await Task.WhenAll(valkey.WaitForReadyAsync(), etcd.WaitForReadyAsync());
        }

        // By the time that the operator has stopped another cluster, it would also have stopped these.
        async Task AssertNoPodStoppedAsync()
        {
            var witness = new AppliedValkey(run, "witness");
            await witness.ApplyAndWaitAsync();
            await witness.KubectlAsync("delete");
            await witness.WaitForStopAsync();
            await ApplyBothAsync();
            Assert.Equal(pods, await TestedCluster.ListPodsAsync([valkey, etcd]));
        }
    }

    private static async Task AssertRepairAsync(AppliedRun run, string target)
    {
        await run.KubectlAsync("delete", target, "--wait=false");
        await run.KubectlAsync("wait", "--for=create", target, TestWaitLimit.Argument);
    }

    private static async Task CreateCrdsAsync(AppliedRun run)
    {
        string[] files = ["-f", Checkout.File("deploy", "definitions.yaml"), "-f", Checkout.File("deploy", "valkey", "definitions.yaml")];
        await run.KubectlAsync(["apply", "--server-side", .. files]);
        await run.KubectlAsync("wait", "--for=condition=Established", "crd", "--all");
    }
}
