using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Tests.Repositories;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.TestKit.Git;
using static GitOpsOperator.Operator.Tests.Rendering.Manifests;

namespace GitOpsOperator.Operator.Tests.Rendering;

/// <summary>An upgraded operator finds the cluster <c>default/orders</c>, which an earlier release created from etcd.yaml.</summary>
[Tier(Tier.Long)]
public sealed class RenderChoiceTests : IDisposable
{
    private const string Unchanged = "resources: [etcd.yaml]";
    private const string Resized = $$"""
        {{Unchanged}}
        patches: [{target: {kind: EtcdCluster}, patch: '[{"op": "replace", "path": "/spec/size", "value": 5}]'}]
        """;

    private readonly TestRepository _git = new();

    public void Dispose() => _git.Dispose();

    [Theory]
    [InlineData($"{Unchanged}\nnamespace: shop", "etcd/shop/orders")]
    [InlineData(Resized, "change etcd/orders")]
    [InlineData("resources: [etcd.yaml, missing.yaml]", "missing.yaml")]
    public async Task Plain_reading_is_kept_and_the_difference_is_reported(string kustomization, string difference)
    {
        _git.Commit("Files", ("etcd.yaml", Etcd()), ("kustomization.yaml", kustomization));
        await using var repository = Start();

        Assert.Equal(["etcd/orders with size 3"], await repository.PassAsync());

        var warning = Assert.Single(repository.Follower.Report.Findings, finding => finding.Rule == "plain-reading-kept");
        Assert.Contains(difference, warning.Message, StringComparison.Ordinal);
        Assert.Contains("render: kustomize", warning.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Json_manifest_that_was_ignored_before_is_a_difference()
    {
        const string Json = """
            {"apiVersion": "gitops-operator.dev/v1alpha1", "kind": "EtcdCluster", "metadata": {"name": "json"},
             "spec": {"size": 1, "version": "3.5.16", "storage": {"size": "1Gi"}}}
            """;
        _git.Commit("Files", ("etcd.yaml", Etcd()), ("old.json", Json));
        await using var repository = Start();

        Assert.Equal(["etcd/orders with size 3"], await repository.PassAsync());
        Assert.True(repository.Follower.Report.IsReadPlain);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(RenderMode.Kustomize, "etcd/orders with size 5")]
    [InlineData(RenderMode.Plain, "etcd/orders with size 3")]
    public async Task Setting_selects_either_reading_without_a_warning(RenderMode render, string expected)
    {
        _git.Commit("Files", ("etcd.yaml", Etcd()), ("kustomization.yaml", Resized));
        await using var repository = Start(render: render);

        Assert.Equal([expected], await repository.PassAsync());
        Assert.DoesNotContain(repository.Follower.Report.Findings, finding => finding.Rule == "plain-reading-kept");
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Equal_result_switches_to_Kustomize_and_a_restart_does_not_switch_back()
    {
        await using var kept = await RepositoryRecordsFixture.StartAsync();
        _git.Commit("Files", ("etcd.yaml", Etcd()), ("kustomization.yaml", Unchanged));
        await using (var upgraded = Start(kept.Open()))
        {
            Assert.Equal(["etcd/orders with size 3"], await upgraded.PassAsync());
            _git.Commit("Patch", ("kustomization.yaml", Resized));
            Assert.Equal(["etcd/orders with size 5"], await upgraded.PassAsync());
        }

        await using var restarted = Start(kept.Open());
        Assert.Equal(["etcd/orders with size 5"], await restarted.PassAsync());
    }

    [Theory]
    [InlineData("kustomization.yaml")]
    [InlineData("flux.yaml")]
    public async Task Path_annotation_prevents_a_switch_back_if_the_record_is_lost(string entry)
    {
        _git.Commit("Files", ("app/etcd.yaml", Etcd()), ("app/kustomization.yaml", Resized));
        _git.Commit("Entry", (entry, entry == "flux.yaml" ? Flux("app", "./app") : "resources: [app]"));
        await using var restarted = Start(origin: entry);

        Assert.Equal(["etcd/orders with size 5"], await restarted.PassAsync());
    }

    [Fact]
    public async Task Changing_the_setting_is_subject_to_the_bulk_limit_also_after_a_restart()
    {
        await using var kept = await RepositoryRecordsFixture.StartAsync();
        _git.Commit("Files", ("etcd.yaml", $"{Etcd()}---\n{Etcd("users")}"), ("kustomization.yaml", Resized));
        await using (var upgraded = Start(kept.Open(), limit: 1))
        {
            Assert.Equal(["etcd/orders with size 3", "etcd/users with size 3"], await upgraded.PassAsync());
        }

        for (var start = 0; start < 2; start++)
        {
            await using var switched = Start(kept.Open(), RenderMode.Kustomize, limit: 1);
            Assert.Equal(["etcd/orders kept", "etcd/users kept"], await switched.PassAsync());
        }
    }

    [Theory, InlineData(RenderMode.Auto), InlineData(RenderMode.Kustomize)]
    public async Task Upgrade_does_not_expand_an_ApplicationSet_until_the_user_selects_the_new_mode(RenderMode render)
    {
        await using var kept = await RepositoryRecordsFixture.StartAsync();
        await kept.Open().WriteOptionalAsync("platform.render", "kustomize", TestContext.Current.CancellationToken);
        _git.Commit("Files", ("app/etcd.yaml", Etcd()), ("set.yaml", ApplicationSet("{list: {elements: [{path: app}]}}")));
        for (var start = 0; start < 2; start++)
        {
            await using var upgraded = Start(kept.Open(), render, "app/etcd.yaml");
            Assert.Equal(["etcd/orders with size 3"], await upgraded.PassAsync());
            var warning = Assert.Single(upgraded.Follower.Report.Findings, finding => finding.Rule == "previous-reading-kept");
            Assert.Contains("add etcd/shop/orders", warning.Message, StringComparison.Ordinal);
        }

        foreach (var mode in (RenderMode[])[RenderMode.KustomizeV2, render])
        {
            await using var switched = Start(kept.Open(), mode, "app/etcd.yaml");
            Assert.Contains("etcd/shop/orders with size 3", await switched.PassAsync());
        }
    }

    private FollowedRepository Start(
        RepositoryRecords? records = null,
        RenderMode render = RenderMode.Auto,
        string origin = "etcd.yaml",
        int limit = 0
    )
    {
        var domain = new RecordingDomain();
        domain.LiveOrigins[new("etcd", "default", "orders")] = new(_git.FileUrl, origin);
        return new(
            "platform",
            _git,
            new(domain, new RepositoryScope("platform", _git.FileUrl, "", [])),
            limit,
            records: records,
            render: render
        );
    }
}
