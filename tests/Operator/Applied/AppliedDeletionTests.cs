using System.Text.Json.Nodes;
using GitOpsOperator.OperatorKit.Applied;

namespace GitOpsOperator.Operator.Tests.Applied;

/// <summary>Only a user's deletion of an object stops pods, and only an explicit request deletes data.</summary>
[Tier(Tier.Long)]
public sealed class AppliedDeletionTests
{
    private const string DeletingSpec = $"{AppliedWorld.Spec}, deletionPolicy: Delete, deleteVolumes: true";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, Traits = [Tier.Trait, Tier.Test])]
    [InlineData(false)]
    public async Task Deletion_stops_the_pods_and_a_new_object_resumes_the_cluster(bool isOperatorDown)
    {
        await using var world = await StartWithClusterAsync();
        var uid = (await world.WaitForReportAsync("carts", report => report.Uid is not null)).Uid;

        await RunAsync(world, isOperatorDown, () => world.KubectlAsync("delete", "etcdcluster/carts"));

        await world.WaitUntilStoppedAsync("carts");
        Assert.True(await world.HasVolumeAsync("carts"));
        Assert.DoesNotContain("applied", await world.KubectlAsync("get", "configmaps"), StringComparison.Ordinal);
        await world.ApplyAsync("carts");
        await world.WaitForOwnerAsync("carts", AppliedSource.Url);
        Assert.Equal(uid, (await world.WaitForReportAsync("carts", report => report.Uid is not null)).Uid);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Volumes_are_deleted_only_with_the_tombstone_of_the_cluster(bool isOwnTombstone)
    {
        await using var world = await StartWithClusterAsync(DeletingSpec);
        var uid = isOwnTombstone ? (await world.WaitForReportAsync("carts", report => report.Uid is not null)).Uid : "0123456789abcdef";

        await world.KubectlAsync("annotate", "etcdcluster/carts", $"{ClusterManifest.TombstoneAnnotation}={uid}");
        await world.KubectlAsync("delete", "etcdcluster/carts");

        await world.WaitUntilStoppedAsync("carts");
        Assert.Equal(!isOwnTombstone, await world.HasVolumeAsync("carts"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Started_deletion_keeps_the_volumes_if_allow_or_an_invalid_edit_withdraws_the_request(bool isEdited)
    {
        await using var world = await StartWithClusterAsync(DeletingSpec);
        var uid = (await world.WaitForReportAsync("carts", report => report.Uid is not null)).Uid;
        await SetFinalizersAsync(world, """["example.com/slow"]""");
        await world.KubectlAsync("annotate", "etcdcluster/carts", $"{ClusterManifest.TombstoneAnnotation}={uid}");
        await world.WaitForReportAsync("carts", report => report.Desired == ClusterReport.DeletedState);
        if (isEdited)
        {
            await world.ApplyAsync("carts", $"{AppliedWorld.Spec}, szie: 1");
            await world.WaitForConditionAsync("carts", "Stalled", "True", "szie");
        }

        await world.StopAsync();
        await world.KubectlAsync("delete", "etcdcluster/carts");
        await SetFinalizersAsync(world, "null");
        await world.StartAsync(configure: configuration => configuration.AppliedObjects.Allow.VolumeDeletion = isEdited);

        await world.WaitUntilStoppedAsync("carts");
        Assert.True(await world.HasVolumeAsync("carts"));
    }

    [Fact]
    public async Task Record_of_a_begun_deletion_deletes_nothing_while_the_object_exists()
    {
        await using var world = await StartWithClusterAsync(DeletingSpec);
        await world.WaitForReportAsync("carts", report => report.Uid is not null);
        await world.StopAsync();
        var record = await world.Client.CoreV1.ReadNamespacedConfigMapAsync("etcd-carts-applied", "default", cancellationToken: Token);
        var content = JsonNode.Parse(record.Data["record.json"])!;
        (content["deleted"], content["volumeCount"]) = (true, 2);
        record.Data["record.json"] = content.ToJsonString();
        await world.Client.CoreV1.ReplaceNamespacedConfigMapAsync(record, record.Name(), "default", cancellationToken: Token);

        await world.StartAsync();

        await AssertKeptAsync(world);
    }

    [Fact]
    public async Task Deleted_object_that_foreign_objects_blocked_leaves_no_loop()
    {
        await using var world = await AppliedWorld.CreateAsync();
        const string Service = "apiVersion: v1\nkind: Service\nmetadata: {name: carts-client}\nspec: {ports: [{port: 80}]}";
        await world.KubectlAsync("apply", "-f", world.Git.Write("service.yaml", Service));
        await world.StartAsync();
        await world.ApplyAsync("carts");
        await world.WaitForConditionAsync("carts", "Stalled", "True", "ForeignObjects");

        await world.KubectlAsync("delete", "etcdcluster/carts");

        await world.WaitUntilStoppedAsync("carts");
    }

    [Theory]
    [InlineData(false, ", szie: 1")]
    [InlineData(true, "")]
    public async Task New_object_withdraws_a_deletion(bool isOperatorDown, string typo)
    {
        await using var world = await StartWithClusterAsync(DeletingSpec);
        var uid = await DeleteSlowlyAsync(world);

        await RunAsync(world, isOperatorDown, () => world.ApplyAsync("carts", DeletingSpec + typo));

        await world.WaitForReportAsync("carts", report => report.Uid == uid && report.Desired != "deleted");
        Assert.True(await world.HasVolumeAsync("carts"));
    }

    /// <summary>Deletes the object while a finalizer keeps the StatefulSet.</summary>
    /// <returns>The cluster's UID.</returns>
    private static async Task<string?> DeleteSlowlyAsync(AppliedWorld world)
    {
        var report = await world.WaitForReportAsync("carts", report => report.Uid is not null);
        await SetFinalizersAsync(world, """["example.com/slow"]""");
        await world.KubectlAsync("delete", "etcdcluster/carts");
        await OperatorWorld.UntilAsync(
            async () => (await world.FindWorkloadAsync("carts"))!.DeletionTimestamp() is not null,
            "it is deleting"
        );
        return report.Uid;
    }

    private static Task<string> SetFinalizersAsync(AppliedWorld world, string list) =>
        world.KubectlAsync("patch", "statefulset/carts-0", "--type=merge", "-p", $"{{\"metadata\": {{\"finalizers\": {list}}}}}");

    [Fact]
    public async Task Explicit_Retain_leaves_an_orphan_that_a_new_object_manages_again()
    {
        await using var world = await StartWithClusterAsync($"{AppliedWorld.Spec}, deletionPolicy: Retain");
        var set = await world.FindWorkloadAsync("carts");

        await world.KubectlAsync("delete", "etcdcluster/carts");

        await world.WaitForReportAsync("carts", report => report.Phase == ClusterPhase.Orphaned);
        await world.ApplyAsync("carts");
        await world.WaitForReportAsync("carts", report => report.Phase != ClusterPhase.Orphaned);
        Assert.Equal(set!.Uid(), (await world.FindWorkloadAsync("carts"))?.Uid());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task Deletion_of_the_CRD_stops_nothing(bool isOperatorDown, bool isRecreated)
    {
        await using var world = await StartWithClusterAsync(DeletingSpec);
        var createdAt = (await world.ReadAsync("carts")).CreationTimestamp();

        // Creation times have whole seconds.
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(TimeProvider.System.GetUtcNow().UtcDateTime > createdAt + TimeSpan.FromSeconds(1)),
            "a second has passed"
        );
        await RunAsync(world, isOperatorDown, async () =>
        {
            await world.KubectlAsync("delete", "crd", "etcdclusters.gitops-operator.dev");
            await (isRecreated ? world.InstallDefinitionAsync() : Task.CompletedTask);
        });

        await AssertKeptAsync(world);
    }

    [Fact]
    public async Task Deletion_while_the_feature_is_disabled_stops_nothing()
    {
        await using var world = await StartWithClusterAsync(DeletingSpec);
        await world.StopAsync();
        await world.StartAsync(withGit: true, configuration => configuration.AppliedObjects.Enabled = false);
        await world.WaitForConditionAsync("carts", "Ready", "False", "appliedObjects is not enabled");
        await world.KubectlAsync("delete", "etcdcluster/carts");
        await world.StopAsync();

        await world.StartAsync();

        await AssertKeptAsync(world);
    }

    [Fact]
    public async Task Record_that_is_restored_before_its_object_stops_nothing()
    {
        await using var world = await StartWithClusterAsync(DeletingSpec);
        await world.StopAsync();
        await world.KubectlAsync("delete", "etcdcluster/carts");
        var record = await world.Client.CoreV1.ReadNamespacedConfigMapAsync("etcd-carts-applied", "default", cancellationToken: Token);
        await world.KubectlAsync("delete", "configmap", record.Name());
        record.Metadata = new() { Name = record.Name(), Labels = record.Labels() };
        await world.Client.CoreV1.CreateNamespacedConfigMapAsync(record, "default", cancellationToken: Token);

        await world.StartAsync();

        await AssertKeptAsync(world);
    }

    [Fact]
    public async Task Cluster_starts_empty_after_its_namespace_was_deleted()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync();
        var key = new ClusterKey("etcd", "shop", "carts");
        async Task<string?> CreateAsync()
        {
            await world.KubectlAsync("create", "namespace", "shop");
            await world.ApplyAsync("carts", metadata: ", namespace: shop");
            await world.WaitForOwnerAsync("carts", AppliedSource.Url);
            await world.EvaluateAsync();
            return world.State.Clusters.Find(key)?.Report.Uid;
        }

        var firstUid = await CreateAsync();
        await world.KubectlAsync("delete", "namespace", "shop");
        await OperatorWorld.UntilAsync(() => Task.FromResult(world.State.Clusters.Find(key) is null), "the cluster is released");

        Assert.NotEqual(firstUid, await CreateAsync());
    }

    private static async Task<AppliedWorld> StartWithClusterAsync(string spec = AppliedWorld.Spec)
    {
        var world = await AppliedWorld.CreateAsync();
        await world.StartAsync();
        await world.CreateClusterAsync("carts", spec);
        return world;
    }

    private static async Task RunAsync(AppliedWorld world, bool isOperatorDown, Func<Task> action)
    {
        await (isOperatorDown ? world.StopAsync() : Task.CompletedTask);
        await action();
        await (isOperatorDown ? world.StartAsync() : Task.CompletedTask);
    }

    private static async Task AssertKeptAsync(AppliedWorld world)
    {
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(world.State.Clusters.FindRepository(AppliedWorld.GetKey("carts")) == AppliedSource.Name),
            "the cluster is managed"
        );
        await world.EvaluateAsync();
        var report = await world.WaitForReportAsync("carts", _ => !world.State.Clusters.IsPending(AppliedWorld.GetKey("carts")));
        Assert.StartsWith("1 member", report.Desired, StringComparison.Ordinal);
        Assert.NotNull(await world.FindWorkloadAsync("carts"));
        Assert.True(await world.HasVolumeAsync("carts"));
    }
}
