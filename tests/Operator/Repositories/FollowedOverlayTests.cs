using System.Collections.Immutable;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Rendering;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>The operator follows the overlay <c>live</c>, which builds the clusters a and b from a base.</summary>
[Tier(Tier.Long)]
public sealed class FollowedOverlayTests : IDisposable
{
    private const string Overlay = "resources: [../base]\nnamespace: live\npatches: [{path: size.yaml}]\n";

    private readonly TestRepository _git = new();

    public FollowedOverlayTests() =>
        _git.Commit(
            "Base and overlay",
            ("base/kustomization.yaml", "resources: [a.yaml, b.yaml]"),
            ("base/a.yaml", Etcd("a")),
            ("base/b.yaml", Etcd("b")),
            ("live/kustomization.yaml", Overlay),
            ("live/size.yaml", EtcdPatch("size: 5", "a"))
        );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private RepositoryScope Scope => new("platform", _git.FileUrl, "live", []);

    public void Dispose() => _git.Dispose();

    [Fact]
    public async Task Kustomize_runs_only_if_a_commit_changes_a_build_input()
    {
        await using var repository = Follow(new());
        Assert.Equal(["etcd/live/a with size 5", "etcd/live/b with size 3"], await repository.PassAsync());

        _git.Commit("Unrelated", ("README.md", "text"), ("live/notes.yaml", "a: b"), ("base/unlisted.yaml", Etcd("c")));
        await repository.PassAsync();
        Assert.Equal(1, repository.Renderer.BuildCount);

        _git.Commit("Grow", ("live/size.yaml", EtcdPatch("size: 7", "a")));
        Assert.Contains("etcd/live/a with size 7", await repository.PassAsync());
        Assert.Equal(2, repository.Renderer.BuildCount);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Failed_build_changes_no_cluster_and_is_not_repeated_by_each_poll()
    {
        await using var repository = Follow(new());
        await repository.PassAsync();

        _git.Commit("Typo", ("live/size.yaml", EtcdPatch("size: 7", "missing")), ("base/b.yaml", Etcd("b", "5")));
        Assert.Empty(await repository.PassAsync());
        Assert.Empty(await repository.PassAsync());
        Assert.Contains("missing", repository.Follower.Report.Error, StringComparison.Ordinal);
        Assert.Equal(2, repository.Renderer.BuildCount);

        _git.Commit("Fix", ("live/size.yaml", EtcdPatch("size: 7", "a")));
        Assert.Equal(["etcd/live/a with size 7", "etcd/live/b with size 5"], await repository.PassAsync());
        Assert.Null(repository.Follower.Report.Error);
    }

    [Fact]
    public async Task Cluster_is_released_when_it_is_unlisted_but_kept_when_its_base_is_emptied()
    {
        await using var repository = Follow(new());
        await repository.PassAsync();

        _git.Commit("Accident", ("base/b.yaml", ""));
        Assert.Contains("etcd/live/b kept", await repository.PassAsync());

        _git.Commit("Retire", ("base/b.yaml", Etcd("b")), ("base/kustomization.yaml", "resources: [a.yaml]"));
        Assert.Contains("etcd/live/b let go", await repository.PassAsync());
        Assert.Empty(repository.Errors);
    }

    [Fact]
    public async Task Bulk_limit_counts_the_clusters_that_a_patch_changes()
    {
        await using var repository = Follow(new(), limit: 1);
        await repository.PassAsync();

        const string All = """patches: [{target: {kind: EtcdCluster}, patch: '[{"op": "replace", "path": "/spec/size", "value": 7}]'}]""";
        _git.Commit("Grow all", ("live/kustomization.yaml", $"resources: [../base]\nnamespace: live\n{All}"));

        Assert.Equal(["etcd/live/a kept", "etcd/live/b kept"], await repository.PassAsync());
    }

    [Fact]
    public async Task Restarted_operator_keeps_a_cluster_that_was_cut_off_its_base()
    {
        _git.Commit("One file", ("base/kustomization.yaml", "resources: [a.yaml]"), ("base/a.yaml", $"{Etcd("a")}---\n{Etcd("b")}"));
        _git.Commit("Cut", ("base/a.yaml", $"{Etcd("a")}---\n"));
        var domain = new RecordingDomain();
        domain.LiveOrigins[new("etcd", "live", "b")] = new(_git.FileUrl, "live/kustomization.yaml");
        var statuses = new RecordedClusterStatuses(
            ImmutableDictionary<string, RecordedClusterStatus>.Empty.Add("etcd/live/b", new("uid", null))
        );
        await using var repository = new FollowedRepository("platform", _git, new(domain, Scope), path: "live", statuses: statuses);

        Assert.Contains("etcd/live/b kept", await repository.PassAsync());
    }

    [Fact]
    public async Task Commit_of_a_manifest_is_the_last_change_of_its_base_or_overlay()
    {
        var patched = _git.Commit("Patch", ("live/size.yaml", EtcdPatch("size: 7", "a")));
        var edited = _git.Commit("Base of b", ("base/b.yaml", Etcd("b", "5")));
        var newest = _git.Commit("Unrelated", ("README.md", "text"));
        using var mirror = await OpenMirrorAsync("live");

        var manifests = new ManifestReader(Modules.AllKinds).Read(((RevisionFiles.Read)mirror.ReadFiles(newest)).Files).Manifests;
        var commits = mirror.FindLastChanges(newest, manifests.Select(manifest => manifest.Files));

        Assert.Equal([patched, edited], manifests.Select(manifest => commits[manifest.Files]));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Pull_request_that_changes_a_base_lists_the_cluster_of_every_overlay()
    {
        _git.Commit("Staging", ("staging/kustomization.yaml", "resources: [../base]\nnamespace: staging"));
        using var mirror = await OpenMirrorAsync("");

        var upgrade = await ProposeAsync(mirror, "1", ("base/a.yaml", Etcd("a", version: "3.5.30")));
        var broken = await ProposeAsync(mirror, "2", ("base/a.yaml", null));

        Assert.Equal(["etcd/live/a", "etcd/staging/a"], upgrade.Changes.Select(change => $"{change.Cluster}"));
        Assert.All(upgrade.Changes, change => Assert.Equal("spec.version", Assert.Single(change.Fields).Path));
        Assert.Contains("a.yaml", broken.Blocker?.Cause.ToString(), StringComparison.Ordinal);
        Assert.Empty(broken.Changes);
    }

    [Fact]
    public async Task Clusters_are_kept_if_the_file_with_their_Application_is_truncated()
    {
        var first = Application("other", url: _git.FileUrl);
        CommitApplications($"{first}---\n{Application("base", url: _git.FileUrl)}");
        await using var repository = Follow(new());
        Assert.Equal(["etcd/shop/a with size 3", "etcd/shop/b with size 3"], await repository.PassAsync());

        CommitApplications($"{first}---\napiVer");
        Assert.Equal(["etcd/shop/a kept", "etcd/shop/b kept"], await repository.PassAsync());

        CommitApplications(first);
        Assert.Equal(["etcd/shop/a let go", "etcd/shop/b let go"], await repository.PassAsync());
    }

    [Theory, InlineData("{clusters: {}}", true), InlineData("{list: {elements: [{}]}}", false)]
    public async Task Replacing_an_Application_with_a_set_removes_no_cluster(string generator, bool isRejected)
    {
        CommitApplications(Application("base"));
        await using var repository = Follow(new());
        Assert.NotEmpty(await repository.PassAsync());

        CommitApplications(ApplicationSet(generator, "base"));

        Assert.DoesNotContain("etcd/shop/a let go", await repository.PassAsync());
        Assert.Equal(isRejected, repository.Follower.Report.Error is not null);
    }

    [Fact]
    public async Task File_that_moves_into_a_skipped_source_is_not_a_removal()
    {
        CommitApplications(ApplicationSet("{clusters: {}}", "live/addons"));
        _git.Commit("Add", ("live/c.yaml", Etcd("c")));
        await using var repository = Follow(new());
        Assert.NotEmpty(await repository.PassAsync());

        _git.Commit("Move", ("live/c.yaml", null), ("live/addons/c.yaml", Etcd("c")));
        Assert.Empty(await repository.PassAsync());

        _git.Commit("Ignore", (".gitopsignore", "addons"));
        Assert.Equal(["etcd/c let go"], await repository.PassAsync());
    }

    [Theory]
    [InlineData("targetRevision: v1", "https://kubernetes.default.svc")]
    [InlineData("", "https://renamed.example")]
    public async Task Clusters_are_unchanged_while_a_parent_Application_is_no_longer_followed(string pin, string server)
    {
        await using var kept = await RepositoryRecordsFixture.StartAsync();
        _git.Commit(
            "Child",
            ("apps/child.yaml", Application("base", url: _git.FileUrl).Replace("name: app", "name: child", StringComparison.Ordinal))
        );
        CommitApplications(Application("apps", url: _git.FileUrl));
        await using (var first = Follow(new(), records: kept.Open()))
        {
            Assert.Equal(2, (await first.PassAsync()).Length);
            CommitApplications(Application("apps", pin, server, _git.FileUrl));
            Assert.Empty(await first.PassAsync());
        }

        await using var restarted = Follow(new(), records: kept.Open());
        await restarted.PassAsync();
        Assert.StartsWith("live/apps.yaml:1", restarted.Follower.Report.Error, StringComparison.Ordinal);

        CommitApplications("# Nothing is deployed.");
        await restarted.PassAsync();
        Assert.Null(restarted.Follower.Report.Error);
    }

    [Fact]
    public async Task Skipped_source_needs_a_confirmation_if_the_applied_revision_cannot_be_built()
    {
        await using var kept = await RepositoryRecordsFixture.StartAsync();
        var applied = _git.Commit("Unbuildable", ("base/a.yaml", null));
        await kept.Open().WriteOptionalAsync(BulkChangeBaseline.GetRecordKey("platform"), applied, Token);
        CommitApplications(Application("base", "targetRevision: v1", url: _git.FileUrl));
        await using var repository = Follow(new(), records: kept.Open());

        await repository.PassAsync();
        Assert.Contains("--allow-empty", repository.Follower.Report.Error, StringComparison.Ordinal);

        _git.Git(_git.Work, "commit", "--quiet", "--allow-empty", "-m", "Confirm");
        _git.Git(_git.Work, "push", "--quiet", "origin", "main");
        await repository.PassAsync();
        Assert.Null(repository.Follower.Report.Error);
    }

    [Fact]
    public async Task Pull_request_is_blocked_for_replacing_a_base_with_a_remote_one_not_for_adding()
    {
        const string Remote = "https://git.example/platform.git//base?ref=v1";
        using var mirror = await OpenMirrorAsync("live");

        var pinned = await ProposeAsync(mirror, "1", ("live/kustomization.yaml", $"resources: ['{Remote}']"));
        var added = await ProposeAsync(
            mirror,
            "2",
            ("live/kustomization.yaml", Overlay.Replace("../base", $"../base, '{Remote}'", StringComparison.Ordinal))
        );

        Assert.NotNull(pinned.Blocker);
        Assert.Null(added.Blocker);
        Assert.Empty(added.Changes);
    }

    [Fact]
    public async Task Fix_for_a_failed_build_is_compared_with_the_last_commit_that_was_built()
    {
        _git.Commit("Typo", ("base/kustomization.yaml", "resources: [a.yaml, b.yaml, missing.yaml]"));
        using var mirror = await OpenMirrorAsync("live");

        var fix = await ProposeAsync(mirror, "1", ("base/kustomization.yaml", "resources: [a.yaml]"));

        Assert.Equal(["etcd/live/b Removed"], fix.Changes.Select(change => $"{change.Cluster} {change.Change}"));
    }

    private void CommitApplications(string manifests) =>
        _git.Commit(
            "Argo CD",
            ("live/kustomization.yaml", null),
            ("live/size.yaml", null),
            ("other/a.yaml", ""),
            ("live/apps.yaml", manifests)
        );

    private FollowedRepository Follow(RecordingDomain domain, int limit = 0, RepositoryRecords? records = null) =>
        new("platform", _git, new(domain, Scope), limit, "live", records: records);

    private async Task<GitMirror> OpenMirrorAsync(string path)
    {
        var renderer = new ManifestRenderer(Modules.AllKinds, TimeProvider.System);
        var mirror = GitMirror.Open(
            _git.Folder("mirror"),
            new() { Url = _git.FileUrl, Path = path },
            new GitNetwork(TimeProvider.System),
            renderer
        );
        Assert.IsType<PollResult.Advanced>(await mirror.PollAsync(Token));
        return mirror;
    }

    private async Task<Proposal> ProposeAsync(GitMirror mirror, string number, (string Path, string? Content) file)
    {
        _git.Git(_git.Work, "checkout", "--quiet", "-b", $"pull-{number}", "main");
        var head = _git.Commit("Proposal", file);
        await mirror.FetchProposalAsync($"refs/heads/pull-{number}", number, Token);
        return new Proposals(mirror, Modules.AllKinds, ManifestPolicy.Everything).CompareWithTarget(mirror.Revision!, head);
    }
}
