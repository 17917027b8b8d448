using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Sync.Rendering;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>A restarted operator finds the cluster <c>default/orders</c>, which was created from etcd.yaml.</summary>
[Tier(Tier.Long)]
public sealed class RenderChoiceTests : IDisposable
{
    private const string RecordKey = "platform.render";
    private const string Unchanged = "resources: [etcd.yaml]";
    private const string Resized = $$"""
        {{Unchanged}}
        patches: [{target: {kind: EtcdCluster}, patch: '[{"op": "replace", "path": "/spec/size", "value": 5}]'}]
        """;

    private readonly TestRepository _git = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _git.Dispose();

    [Fact]
    [Tier(Tier.Test)]
    public async Task Recorded_plain_mode_stays_in_effect_with_a_warning()
    {
        await using var kept = await RecordModeAsync("plain");
        _git.Commit("Files", ("etcd.yaml", Etcd()), ("kustomization.yaml", Resized));
        await using var repository = Start(kept.Open());

        Assert.Equal(["etcd/orders with size 3"], await repository.PassAsync());

        var warning = Assert.Single(repository.Follower.Report.Findings, finding => finding.Rule == "plain-reading-kept");
        Assert.Contains("render: kustomize", warning.Message, StringComparison.Ordinal);
        Assert.True(repository.Follower.Report.IsReadPlain);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(RenderMode.Kustomize, "etcd/orders with size 5")]
    [InlineData(RenderMode.Plain, "etcd/orders with size 3")]
    public async Task Setting_selects_either_reading_without_a_warning(RenderMode render, string expected)
    {
        await using var kept = await RecordModeAsync("plain");
        _git.Commit("Files", ("etcd.yaml", Etcd()), ("kustomization.yaml", Resized));
        await using var repository = Start(kept.Open(), render);

        Assert.Equal([expected], await repository.PassAsync());
        Assert.DoesNotContain(repository.Follower.Report.Findings, finding => finding.Rule == "plain-reading-kept");
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Repository_without_a_record_uses_Kustomize_and_a_restart_does_not_switch_back()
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
    public async Task Kustomize_stays_in_effect_if_the_record_is_lost(string entry)
    {
        _git.Commit("Files", ("app/etcd.yaml", Etcd()), ("app/kustomization.yaml", Resized));
        _git.Commit("Entry", (entry, entry == "flux.yaml" ? Flux("app", "./app") : "resources: [app]"));
        await using var restarted = Start(origin: entry);

        Assert.Equal(["etcd/orders with size 5"], await restarted.PassAsync());
    }

    [Theory, InlineData("plain"), InlineData("kustomize")]
    public async Task Changing_the_setting_is_subject_to_the_bulk_limit_also_after_a_restart(string record)
    {
        await using var kept = await RepositoryRecordsFixture.StartAsync();
        _git.Commit("Files", ("etcd.yaml", $"{Etcd()}---\n{Etcd("users")}"), ("kustomization.yaml", Resized));
        await using (var upgraded = Start(kept.Open(), RenderMode.Plain, limit: 1))
        {
            Assert.Equal(["etcd/orders with size 3", "etcd/users with size 3"], await upgraded.PassAsync());
        }

        await kept.Open().WriteOptionalAsync(RecordKey, record, Token);
        for (var start = 0; start < 2; start++)
        {
            await using var switched = Start(kept.Open(), RenderMode.KustomizeV2, limit: 1, isLiveSpecDifferent: true);
            Assert.Equal(["etcd/orders kept", "etcd/users kept"], await switched.PassAsync());
        }
    }

    [Theory, InlineData(RenderMode.Auto), InlineData(RenderMode.Kustomize)]
    [Tier(Tier.Test)]
    public async Task Removed_mode_keeps_the_clusters_and_applies_nothing_until_the_user_selects_the_new_mode(RenderMode render)
    {
        await using var kept = await RecordModeAsync("kustomize");
        await new SuspendedOrOrphanedClusters(kept.Open()).WriteAsync("platform", [], Token);
        _git.Commit("Files", ("app/etcd.yaml", Etcd()), ("set.yaml", ApplicationSet("{list: {elements: [{path: app}]}}")));
        for (var start = 0; start < 2; start++)
        {
            await using var upgraded = Start(kept.Open(), render, "app/etcd.yaml");
            Assert.Equal(["etcd/orders kept"], await upgraded.PassAsync());
            Assert.Contains("set \"render: kustomizeV2\"", upgraded.Follower.Report.Error, StringComparison.Ordinal);
        }

        foreach (var mode in (RenderMode[])[RenderMode.KustomizeV2, render])
        {
            await using var switched = Start(kept.Open(), mode, "app/etcd.yaml");
            Assert.Contains("etcd/shop/orders with size 3", await switched.PassAsync());
        }
    }

    private static async Task<RepositoryRecordsFixture> RecordModeAsync(string record)
    {
        var fixture = await RepositoryRecordsFixture.StartAsync();
        await fixture.Open().WriteOptionalAsync(RecordKey, record, Token);
        return fixture;
    }

    private FollowedRepository Start(
        RepositoryRecords? records = null,
        RenderMode render = RenderMode.Auto,
        string origin = "etcd.yaml",
        int limit = 0,
        bool isLiveSpecDifferent = false
    )
    {
        var domain = new RecordingDomain { Remembers = _ => isLiveSpecDifferent };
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
