using GitOpsOperator.Drift.Cache;
using GitOpsOperator.OperatorKit.Applied;
using static GitOpsOperator.OperatorKit.Applied.AppliedWorld;

namespace GitOpsOperator.Operator.Tests.Applied;

/// <summary>A tool that deletes an object during a move stops no pod, even if the object asks for the deletion of its volumes.</summary>
[Tier(Tier.Long)]
public sealed class AppliedMoveTests : IAsyncLifetime
{
    private const string DeletingSpec = $"{Spec}, deletionPolicy: Delete, deleteVolumes: true";

    private const string ForGit = ", annotations: {gitops-operator.dev/source: Git}";

    private const string ForObject = ", annotations: {gitops-operator.dev/source: Applied}";

    private AppliedWorld _world = null!;

    private FluxKustomization _flux = null!;

    private V1StatefulSet _set = null!;

    public async ValueTask InitializeAsync()
    {
        _world = await CreateAsync();
        _flux = new(_world, "carts");

        // Only requested polls happen, so a tool always sees a commit before the operator does.
        await _world.StartAsync(withGit: true, configuration => configuration.Repositories[0].Interval = TimeSpan.FromHours(1));
    }

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Prune_stops_a_cluster_only_on_request()
    {
        await CreateWithFluxAsync(Spec);
        await _flux.PruneAsync();
        await AssertOrphanedAsync();

        await _flux.ApplyAsync(Spec);
        await _world.WaitForReportAsync("carts", report => report.Phase != ClusterPhase.Orphaned);
        await _flux.ApplyAsync($"{Spec}, deletionPolicy: Delete");
        await _flux.PruneAsync();

        await _world.WaitUntilStoppedAsync("carts");
        Assert.True(await _world.HasVolumeAsync("carts"));
    }

    [Theory]
    [InlineData(true, Traits = [Tier.Trait, Tier.Test])]
    [InlineData(false)]
    public async Task Commit_moves_a_cluster_to_Git(bool isPrunedFirst)
    {
        await CreateWithFluxAsync(DeletingSpec);
        _world.Git.Commit("carts.yaml", _ => Format("carts", DeletingSpec, ForGit));

        await (isPrunedFirst ? _flux.PruneAsync() : _world.EvaluateAsync());
        await _world.WaitForOwnerAsync("carts", _world.Git.RepositoryUrl);
        await _flux.PruneAsync();

        await AssertUntouchedAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Manifest_without_the_annotation_keeps_the_cluster_of_a_pruned_object(bool isPolledFirst)
    {
        await CreateWithFluxAsync(DeletingSpec);
        _world.Git.Commit("carts.yaml", _ => Format("carts", DeletingSpec));
        await (isPolledFirst ? _world.EvaluateAsync() : Task.CompletedTask);

        await _flux.PruneAsync();
        await _world.WaitForHoldAsync("carts", "a repository has a manifest");
        _world.Git.Commit("carts.yaml", _ => "");
        await _world.EvaluateAsync();

        await AssertOrphanedAsync();
    }

    [Fact]
    public async Task Object_that_is_pruned_from_a_folder_of_the_repository_keeps_its_cluster()
    {
        await CreateWithFluxAsync(DeletingSpec);
        _world.Git.Commit("carts.yaml", _ => Format("carts", DeletingSpec));
        await _world.EvaluateAsync();

        _world.Git.Commit("carts.yaml", _ => "");
        await _world.EvaluateAsync();
        await _flux.PruneAsync();

        await AssertOrphanedAsync();
    }

    [Fact]
    public async Task Offer_that_Flux_removes_still_keeps_the_cluster()
    {
        await CreateWithFluxAsync(DeletingSpec);
        await _world.AnnotateAsync("carts", AppliedSource.Git);
        await _world.EvaluateAsync();

        await _flux.ApplyAsync(DeletingSpec);
        Assert.Null((await _world.ReadAsync("carts")).GetAnnotation(AppliedSource.Annotation));
        await _flux.PruneAsync();

        await AssertOrphanedAsync();
        _world.Git.Commit("carts.yaml", _ => Format("carts", DeletingSpec, ForGit));
        await _world.EvaluateAsync();
        await _world.WaitForOwnerAsync("carts", _world.Git.RepositoryUrl);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Deletion_policy_from_Git_has_no_effect_after_a_move(bool isAnnotatedFirst)
    {
        _world.Git.Commit("carts.yaml", _ => Format("carts", DeletingSpec));
        await _world.EvaluateAsync();
        await _world.AddVolumeAsync(_set = await _world.WaitForOwnerAsync("carts", _world.Git.RepositoryUrl));
        await _flux.ApplyAsync(DeletingSpec, isAnnotatedFirst ? ForObject : "");

        _world.Git.Commit("carts.yaml", _ => "");
        await _world.EvaluateAsync();
        await _world.AnnotateAsync("carts", AppliedSource.Applied);
        await _world.WaitForOwnerAsync("carts", AppliedSource.Url);
        await _flux.PruneAsync();

        await AssertOrphanedAsync();
    }

    [Theory]
    [InlineData("")]
    [InlineData(", szie: 1")]
    public async Task Failed_installation_keeps_the_cluster_that_it_adopted(string typo)
    {
        await _world.CreateClusterAsync("carts");
        _set = (await _world.FindWorkloadAsync("carts"))!;

        await _world.ApplyAsync("carts", DeletingSpec + typo, MarkRelease("shop"));
        await _world.KubectlAsync("delete", "etcdcluster/carts");

        await AssertOrphanedAsync();
    }

    [Fact]
    public async Task Deletion_waits_while_a_covering_repository_cannot_be_fetched()
    {
        await CreateWithFluxAsync(DeletingSpec);
        Directory.Move(_world.Git.RepositoryUrl, $"{_world.Git.RepositoryUrl}-gone");

        await _flux.PruneAsync();
        await _world.WaitForHoldAsync("carts", "because it has errors");
        await AssertUntouchedAsync();

        Directory.Move($"{_world.Git.RepositoryUrl}-gone", _world.Git.RepositoryUrl);
        await _world.EvaluateAsync();
        await _world.WaitUntilStoppedAsync("carts");
        Assert.True(await _world.HasVolumeAsync("carts"));
    }

    [Fact]
    public async Task Last_edit_of_a_deleted_object_survives_a_restart_while_the_deletion_waits()
    {
        await CreateWithFluxAsync(DeletingSpec);
        Directory.Move(_world.Git.RepositoryUrl, $"{_world.Git.RepositoryUrl}-gone");
        await _world.Client.CustomObjects.PatchNamespacedCustomObjectAsync(
            new V1Patch("""{"spec": {"deletionPolicy": "Retain", "deleteVolumes": null}}""", V1Patch.PatchType.MergePatch),
            ManifestKind.Group,
            "v1alpha1",
            "default",
            "etcdclusters",
            "carts",
            cancellationToken: TestContext.Current.CancellationToken
        );
        await _world.Client.CustomObjects.DeleteNamespacedCustomObjectAsync(
            ManifestKind.Group,
            "v1alpha1",
            "default",
            "etcdclusters",
            "carts",
            cancellationToken: TestContext.Current.CancellationToken
        );
        await _world.WaitForHoldAsync("carts", "because it has errors");
        await _world.StopAsync();

        Directory.Move($"{_world.Git.RepositoryUrl}-gone", _world.Git.RepositoryUrl);
        await _world.StartAsync(withGit: true);

        await AssertOrphanedAsync();
    }

    [Theory]
    [InlineData(true, "--server-side", "--force-conflicts", "--field-manager=helm-controller")]
    [InlineData(false, "--server-side", "--force-conflicts", "--field-manager=helm")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Object_that_replaces_a_manifest_in_Git_has_exactly_its_own_spec(bool isAppliedFirst, params string[] options)
    {
        const string Changed = $"{Spec}, grace: 7m";
        _world.Git.Commit("carts.yaml", _ => Format("carts", $"{Spec}, grace: 5m, keepHistory: true"));
        await _world.EvaluateAsync();
        await _world.WaitForMirrorAsync("carts");
        string[] apply = ["apply", "-f", _world.Git.Write("object.yaml", Format("carts", Changed, ForObject)), .. options];
        if (isAppliedFirst)
        {
            await _world.KubectlAsync(apply);
            await _world.WaitForConditionAsync("carts", "Reconciling", "True", "");
        }

        _world.Git.Commit("carts.yaml", _ => "");
        await _world.EvaluateAsync();
        await (isAppliedFirst ? Task.CompletedTask : _world.KubectlAsync(apply));

        await _world.WaitForOwnerAsync("carts", AppliedSource.Url);
        await _world.WaitForReportAsync("carts", report => report.Spec?.Contains("7m") == true && !report.Spec.Contains("keepHistory"));
        Assert.Equal(["grace", "size", "storage", "version"], (await _world.ReadAsync("carts")).Spec!.Select(field => field.Key).Order());
    }

    [Fact]
    public async Task Object_that_returns_to_Git_follows_Git_again()
    {
        await _world.CreateClusterAsync("carts", metadata: ForObject);

        _world.Git.Commit("carts.yaml", _ => Format("carts", $"{Spec}, grace: 5m", ForGit));
        await _world.EvaluateAsync();

        await _world.KubectlAsync("wait", "etcdcluster/carts", "--for=jsonpath={.spec.grace}=5m", TestWaitLimit.Argument);
        Assert.Null((await _world.ReadAsync("carts")).GetAnnotation(AppliedSource.Annotation));
    }

    [Fact]
    public async Task Object_that_a_removed_release_has_left_reports_its_outdated_spec_until_it_is_deleted()
    {
        await _world.CreateClusterAsync("carts", $"{Spec}, grace: 5m", ", labels: {helm.toolkit.fluxcd.io/name: shop}");
        await CommitAsync($"{Spec}, grace: 5m", "5m", ForGit);
        await _world.WaitForOwnerAsync("carts", _world.Git.RepositoryUrl);

        _world.Git.Commit("carts.yaml", _ => Format("carts", $"{Spec}, grace: 7m", ForGit));
        await _world.EvaluateAsync();
        await _world.WaitForConditionAsync("carts", "SpecInGit", "False", "delete it");

        await _world.KubectlAsync("delete", "etcdcluster/carts", "--wait=false");
        await _world.WaitForMirrorAsync("carts");
        Assert.Equal("7m", $"{(await _world.ReadAsync("carts")).Spec!["grace"]}");
        Assert.NotNull(await _world.FindWorkloadAsync("carts"));
    }

    [Fact]
    public async Task Earlier_client_side_apply_does_not_undo_a_later_edit()
    {
        await CommitAsync($"{Spec}, grace: 5m", "5m");
        await _world.KubectlAsync("apply", "-f", _world.Git.Write("object.yaml", Format("carts", $"{Spec}, grace: 7m", ForObject)));
        await _world.WaitForConditionAsync("carts", "Ready", "False", "");
        await PatchAsync("""{"grace": "9m"}""");

        Assert.Equal("9m", $"{(await RemoveFromGitAsync()).Spec!["grace"]}");
    }

    [Fact]
    public async Task Mirror_with_only_the_annotation_follows_Git_and_keeps_its_settings()
    {
        await _world.CreateClusterAsync("carts");

        // The times of field managers are whole seconds.
        var appliedAt = (await _world.ReadAsync("carts")).Metadata.ManagedFields.Max(entry => entry.Time)!.Value.ToUniversalTime();
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(TimeProvider.System.GetUtcNow().UtcDateTime > appliedAt.AddSeconds(1)),
            "a second has passed"
        );
        await CommitAsync($"{Spec}, grace: 5m", "5m", ForGit);
        await _world.AnnotateAsync("carts", AppliedSource.Applied);
        await CommitAsync($"{Spec}, grace: 7m, keepHistory: true", "7m");

        var spec = (await RemoveFromGitAsync()).Spec!;
        Assert.Equal("7m true", $"{spec["grace"]} {spec["keepHistory"]}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Partial_write_keeps_the_other_settings_from_Git(bool isServerSide)
    {
        await CommitAsync($"{Spec}, grace: 5m, keepHistory: true", "5m");
        await _world.AnnotateAsync("carts", AppliedSource.Applied);
        var file = _world.Git.Write("object.yaml", Format("carts", "grace: 7m"));
        await (
            isServerSide
                ? _world.KubectlAsync("apply", "--server-side", "--force-conflicts", "-f", file)
                : PatchAsync("""{"grace": "7m"}""")
        );

        var spec = (await RemoveFromGitAsync()).Spec!;
        Assert.Equal("7m true", $"{spec["grace"]} {spec["keepHistory"]}");
    }

    [Fact]
    public async Task Leftover_from_Git_does_not_invalidate_an_object()
    {
        await CommitAsync($"{Spec}, grace: 5m, image: {{tag: v3.5.16}}", "5m");
        _world.Git.Commit("carts.yaml", _ => "");
        await _world.EvaluateAsync();
        await _world.StopAsync();
        var file = _world.Git.Write("object.yaml", Format("carts", Spec.Replace("3.5.16", "3.5.21"), ForObject));
        await _world.KubectlAsync("apply", "--server-side", "--force-conflicts", "-f", file);

        await _world.StartAsync(withGit: true);

        await _world.WaitForOwnerAsync("carts", AppliedSource.Url);
        Assert.Null((await _world.ReadAsync("carts")).Spec!["image"]);
    }

    private async Task CommitAsync(string spec, string grace, string metadata = "")
    {
        _world.Git.Commit("carts.yaml", _ => Format("carts", spec, metadata));
        await _world.EvaluateAsync();
        await _world.WaitForMirrorAsync("carts");
        await _world.KubectlAsync("wait", "etcdcluster/carts", $"--for=jsonpath={{.spec.grace}}={grace}", TestWaitLimit.Argument);
    }

    private Task<string> PatchAsync(string spec) =>
        _world.KubectlAsync("patch", "etcdcluster/carts", "--type=merge", "-p", $$"""{"spec": {{spec}} }""");

    private async Task<CustomObject> RemoveFromGitAsync()
    {
        _world.Git.Commit("carts.yaml", _ => "");
        await _world.EvaluateAsync();
        await _world.WaitForOwnerAsync("carts", AppliedSource.Url);
        return await _world.ReadAsync("carts");
    }

    private async Task CreateWithFluxAsync(string spec)
    {
        // The annotation is not needed, but earlier releases asked for it.
        await _flux.ApplyAsync(spec, ForObject);
        await _world.AddVolumeAsync(_set = await _world.WaitForOwnerAsync("carts", AppliedSource.Url));
    }

    private async Task AssertOrphanedAsync()
    {
        await _world.WaitForReportAsync("carts", report => report.Phase == ClusterPhase.Orphaned || report.Desired == "deleted");
        await AssertUntouchedAsync();
    }

    private async Task AssertUntouchedAsync()
    {
        await _world.EvaluateAsync();
        var set = await _world.FindWorkloadAsync("carts");
        Assert.Equal((_set.Uid(), _set.Generation()), (set?.Uid(), set?.Generation()));
        Assert.True(await _world.HasVolumeAsync("carts"));
    }
}
