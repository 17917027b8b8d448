namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>Plans and merges pull requests after which a real Argo CD deletes a cluster's object.</summary>
public sealed class ArgoMoveTests
{
    private const string Source = "gitops-operator.dev/source";

    /// <summary>Argo CD and the operator both treat a folder without any manifest as an accident.</summary>
    private const string OtherManifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: other}\n";

    private static readonly string[] DeleteEverything = ["deletionPolicy: Delete", "deleteVolumes: true"];

    private int _branchCount;

    [Fact]
    public async Task Rename_and_prune_stop_the_cluster_only_on_request()
    {
        await using var run = await StartAsync();
        await using var argo = await ArgoCd.StartAsync(run);
        var valkey = new AppliedValkey(run, "carts");
        var application = await InstallAsync(run, argo, valkey);
        var pods = await valkey.ListPodsAsync();

        var renamed = await MergeAsync(run, "No clusters are affected", ("argo/shop.yaml", argo.WriteApplication("store", "shop")));
        await application.DeleteAsync();
        await WaitForReleaseAsync(run);
        application = await argo.CreateApplicationAsync("store", "shop");
        await application.SyncAsync(renamed);
        await valkey.WaitForReadyAsync();
        await AssertRunningAsync(valkey, pods);

        await application.SyncAsync(await MergeAsync(run, "Stops managing 1", ("shop/carts.yaml", null)));
        await WaitForReleaseAsync(run);
        await application.SyncAsync(await run.CommitAsync("carts.yaml", valkey.WriteManifest(), "shop"));
        await valkey.WaitForReadyAsync();
        await AssertRunningAsync(valkey, pods);

        await application.SyncAsync(await run.CommitAsync("carts.yaml", valkey.WriteManifest("deletionPolicy: Delete"), "shop"));
        await valkey.WaitForAsync("{.status.observedGeneration}", "2");
        await application.SyncAsync(await MergeAsync(run, "Outage", ("shop/carts.yaml", null)));
        await valkey.WaitForStopAsync();
        await application.SyncAsync(await run.CommitAsync("carts.yaml", valkey.WriteManifest(), "shop"));
        await valkey.WaitForReadyAsync();
        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));
    }

    [Fact]
    public async Task Cluster_moves_to_Git_and_back_although_its_object_asks_for_deletion()
    {
        await using var run = await StartAsync();
        await using var argo = await ArgoCd.StartAsync(run);
        var valkey = new AppliedValkey(run, "carts");
        var application = await InstallAsync(run, argo, valkey, DeleteEverything);
        var pods = await valkey.ListPodsAsync();

        // Argo CD prunes the object before the operator sees the commit.
        var forGit = TestedCluster.Annotate(valkey.WriteManifest(DeleteEverything), $"{Source}: Git");
        await PlanAsync(run, "Safe", ("shop/carts.yaml", null), ("clusters/carts.yaml", forGit));
        await run.WhileOperatorIsDownAsync(async () => await application.SyncAsync(await MergeBranchAsync(run)));
        await valkey.WaitForAsync(@"{.status.phase} {.metadata.annotations.gitops-operator\.dev/path}", "Converged clusters/carts.yaml");
        await AssertRunningAsync(valkey, pods);

        run.Sandbox.MayHaveDrift = true;
        var forObject = TestedCluster.Annotate(valkey.WriteManifest([.. DeleteEverything, "size: 2"]), $"{Source}: Applied");
        await application.SyncAsync(
            await MergeAsync(run, "1 member to add", ("clusters/carts.yaml", null), ("shop/carts.yaml", forObject))
        );
        await valkey.WaitForAsync("{.status.phase} {.status.ready}", "Converged 2");
        Assert.Subset((await valkey.ListPodsAsync()).ToHashSet(), pods.ToHashSet());
        pods = await valkey.ListPodsAsync();

        await application.SyncAsync(await MergeAsync(run, "Stops managing 1", ("shop/carts.yaml", null)));
        await WaitForReleaseAsync(run);
        await AssertRunningAsync(valkey, pods);
    }

    [Fact]
    public async Task Removal_from_Git_is_planned_with_the_object_that_waits_for_the_cluster()
    {
        await using var run = await StartAsync();
        var valkey = new AppliedValkey(run, "carts");
        await run.CommitAsync("carts.yaml", valkey.WriteManifest());
        await valkey.WaitForAsync("{.status.phase}", "Converged");
        await PlanAsync(run, "Stops managing 1", ("clusters/carts.yaml", null));
        await run.Sandbox.Clone.SwitchAsync("main", AppliedRun.Token);

        await run.Sandbox.KubectlAsync(["annotate", "valkey/carts", $"{Source}=Applied"], TestContext.Current.CancellationToken);

        await PlanAsync(run, "No changes needed", ("clusters/carts.yaml", null));
    }

    private static async Task<AppliedRun> StartAsync()
    {
        var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.CommitAsync("other.yaml", OtherManifest);
        await run.InstallOperatorAsync(run.WithRepository);
        return run;
    }

    private static async Task<ArgoApplication> InstallAsync(AppliedRun run, ArgoCd argo, AppliedValkey valkey, params string[] fields)
    {
        await run.CommitAsync("shop.yaml", argo.WriteApplication("shop", "shop"), "argo");
        await run.CommitAsync("other.yaml", OtherManifest, "shop");
        var application = await argo.CreateApplicationAsync("shop", "shop");
        await application.SyncAsync(await run.CommitAsync("carts.yaml", valkey.WriteManifest(fields), "shop"));
        await valkey.WaitForReadyAsync();
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));
        return application;
    }

    private static async Task AssertRunningAsync(AppliedValkey valkey, string[] pods)
    {
        Assert.Equal(pods, await valkey.ListPodsAsync());
        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));
    }

    /// <summary>The operator deletes the record once it has followed the object's deletion.</summary>
    private static Task WaitForReleaseAsync(AppliedRun run) =>
        run.WaitUntilAsync("the release of the cluster", async () =>
            !(await run.KubectlAsync("get", "configmaps")).Contains("valkey-carts-applied", StringComparison.Ordinal)
        );

    private async Task<string> MergeAsync(AppliedRun run, string expected, params (string Path, string? Text)[] edits)
    {
        await PlanAsync(run, expected, edits);
        return await MergeBranchAsync(run);
    }

    private Task<string> MergeBranchAsync(AppliedRun run) => run.Sandbox.Clone.MergeAsync($"change-{_branchCount}", AppliedRun.Token);

    /// <summary>Pushes a branch, and checks its plan. An edit without a text deletes its file.</summary>
    private async Task PlanAsync(AppliedRun run, string expected, params (string Path, string? Text)[] edits)
    {
        var (clone, branch) = (run.Sandbox.Clone, $"change-{++_branchCount}");
        await clone.BranchAsync(branch, AppliedRun.Token);
        foreach (var (path, text) in edits)
        {
            var file = await run.WriteFileAsync(Path.Combine(clone.Folder, path), text ?? "");
            if (text is null)
            {
                File.Delete(file);
            }
        }

        await clone.PushAsync("Change the shop", AppliedRun.Token);
        var plan = (await run.PlanAsync("--revision", $"refs/heads/{branch}", "-o", "markdown")).Output.Replace("\\", "");
        Assert.Contains(expected, plan, StringComparison.Ordinal);
        Assert.DoesNotMatch(expected == "Outage" ? "Invalid|Unknown" : "Invalid|Unknown|Outage|Cannot be undone", plan);
    }
}
