using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Tests.Repositories;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Rolls out commits from a real Git repository to two Prometheus servers, one of which is a canary.</summary>
[Tier(Tier.Long)]
public sealed class RepositoryRolloutTests : IAsyncLifetime
{
    private static readonly ClusterKey Canary = new("prometheus", "monitoring", "canary");
    private static readonly ClusterKey Production = new("prometheus", "monitoring", "production");

    private readonly TestRepository _git = new();
    private readonly RecordingDomain _domain = new() { Domain = "prometheus" };
    private KeptRecords _records = null!;
    private OperatorLife _life = null!;
    private FollowedRepository _repository = null!;

    public async ValueTask InitializeAsync()
    {
        _records = await KeptRecords.StartAsync();
        foreach (var cluster in (ClusterKey[])[Canary, Production])
        {
            _domain.There[cluster] = new(_git.FileUrl, $"{cluster.Name}.yaml");
        }

        _git.Commit(
            "Clusters",
            ("canary.yaml", Prometheus("canary")),
            ("production.yaml", Prometheus("production")),
            ("canary-rules.yaml", Rule("canary")),
            ("production-rules.yaml", Rule("production")),
            ("rules.yaml", Rule("common"))
        );
        _life = new(_domain, new RepositoryScope("platform", _git.FileUrl, "", []));
        _repository = new(
            "platform",
            _git,
            _life,
            records: _records.Open(),
            waves: new(
                [new("canary", new(SpecNode.Parse("""{"matchLabels": {"tier": "canary"}}""")), ["*"], TimeSpan.Zero, 0)],
                stopAfterFailures: 1
            )
        );
        await FollowAsync();
        Assert.Null(_repository.Follower.Report.Rollout);
    }

    public async ValueTask DisposeAsync()
    {
        await _repository.DisposeAsync();
        await _records.DisposeAsync();
        _git.Dispose();
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Shared_rule_change_reaches_the_canary_first()
    {
        _git.Commit("Another threshold", ("rules.yaml", Rule("common", "up == 1")));

        await FollowAsync();

        Assert.Equal(("up == 1", "up == 0"), (ExpressionOf(Canary, "common"), ExpressionOf(Production, "common")));
        Converge(Canary);
        await FollowAsync();
        Assert.Equal("up == 1", ExpressionOf(Production, "common"));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Removing_all_waves_clears_the_stored_rollout()
    {
        Assert.NotEmpty((await _records.Open().ReadAsync("platform.rollout", TestContext.Current.CancellationToken))!);
        var life = new OperatorLife(new() { Domain = "prometheus" }, new RepositoryScope("platform", _git.FileUrl, "", []));
        await using var without = new FollowedRepository("platform", _git, life, records: _records.Open(), waves: new([], 1));

        await without.PassAsync();

        Assert.Equal("", await _records.Open().ReadAsync("platform.rollout", TestContext.Current.CancellationToken));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Typo_in_the_canary_label_does_not_let_later_waves_start_early()
    {
        _git.Commit(
            "Another version",
            ("canary.yaml", Prometheus("canary", "v3.5.0").Replace("tier: canary", "tier: canari", StringComparison.Ordinal)),
            ("production.yaml", Prometheus("production", "v3.5.0"))
        );

        await FollowAsync();

        Assert.Equal(("v3.5.0", "v3.4.0"), (VersionOf(Canary), VersionOf(Production)));
        Converge(Canary);
        await FollowAsync();
        Assert.Equal("v3.5.0", VersionOf(Production));
    }

    [Fact]
    public async Task Waiting_cluster_reports_a_manifest_that_becomes_invalid()
    {
        _git.Commit("Another threshold", ("rules.yaml", Rule("common", "up == 1")));
        await FollowAsync();
        Assert.Equal("wave-not-begun", _domain.Held[Production].Rule);

        _git.Commit("A slip", ("production.yaml", Prometheus("production", "banana")));
        await FollowAsync();

        Assert.Equal("document-unusable", _domain.Kept[Production].Held!.Rule);
    }

    /// <summary>The misspelled name creates a new cluster, and later waves wait for that cluster.</summary>
    [Fact]
    public async Task Typo_in_the_canary_name_does_not_let_later_waves_start_early()
    {
        _git.Commit(
            "Another version",
            ("canary.yaml", Prometheus("canary", "v3.5.0").Replace("name: canary", "name: canari", StringComparison.Ordinal)),
            ("production.yaml", Prometheus("production", "v3.5.0"))
        );

        await FollowAsync();

        var misnamed = Canary with { Name = "canari" };
        Assert.Equal(("v3.5.0", "v3.4.0"), (VersionOf(misnamed), VersionOf(Production)));
        Converge(misnamed);
        await FollowAsync();
        Assert.Equal("v3.5.0", VersionOf(Production));
    }

    /// <summary>The renamed cluster already holds data when the next commit arrives, so that commit must not bypass the canary.</summary>
    /// <param name="version">The version that the cluster runs under its new name.</param>
    [Theory]
    [InlineData("v3.4.0")]
    [InlineData("v3.4.1")]
    public async Task Renamed_cluster_is_created_immediately_but_later_changes_wait_for_its_wave(string version)
    {
        var renamed = Production with { Name = "renamed" };
        _git.Commit(
            "Another name",
            ("canary.yaml", Prometheus("canary", "v3.5.0")),
            ("production.yaml", Rename(Prometheus("production", version)))
        );
        await FollowAsync();
        Assert.Equal(version, VersionOf(renamed));

        _git.Commit("Another version", ("production.yaml", Rename(Prometheus("production", "v3.5.0"))));
        await FollowAsync();

        Assert.Equal(version, VersionOf(renamed));
        Converge(Canary);
        await FollowAsync();
        Assert.Equal("v3.5.0", VersionOf(renamed));

        static string Rename(string document) => document.Replace("name: production,", "name: renamed,", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_canary_rule_blocks_later_waves_until_it_is_fixed()
    {
        _git.Commit(
            "Another threshold",
            ("canary-rules.yaml", Rule("canary", "up == 1").Replace("spec:", "spek:", StringComparison.Ordinal)),
            ("production-rules.yaml", Rule("production", "up == 1"))
        );
        await FollowAsync();
        Converge(Canary);
        await FollowAsync();

        Assert.Equal("up == 0", ExpressionOf(Production, "production"));
        Assert.Contains(
            "prometheus/monitoring/canary has selected an invalid resource",
            _domain.Held[Production].Reason,
            StringComparison.Ordinal
        );
        _git.Commit("Corrected", ("canary-rules.yaml", Rule("canary", "up == 1")));
        await FollowAsync();
        Converge(Canary);
        await FollowAsync();
        Assert.Equal("up == 1", ExpressionOf(Production, "production"));
    }

    /// <summary>The canary has converged, but the changed rule is not active on it.</summary>
    [Fact]
    public async Task Canary_that_skips_the_changed_rule_blocks_later_waves()
    {
        _git.Commit("Another threshold", ("rules.yaml", Rule("common", "up == bool(")));
        await FollowAsync();
        Converge(Canary, SkippedResource.Create("rules.yaml:1", "PrometheusRule monitoring/other", "it never was right"));
        Converge(
            Canary,
            SkippedResource.Create("rules.yaml:1", "PrometheusRule monitoring/common", "promtool refuses it", keepsLastKnownGood: true)
        );

        await FollowAsync();

        Assert.Equal("up == 0", ExpressionOf(Production, "common"));
        Converge(Canary, SkippedResource.Create("rules.yaml:1", "PrometheusRule monitoring/other", "it never was right"));
        await FollowAsync();
        Assert.Equal("up == bool(", ExpressionOf(Production, "common"));
    }

    /// <summary>This annotation makes a Prometheus drop all selected resources that are not in Git.</summary>
    [Fact]
    [Tier(Tier.Test)]
    public async Task Annotations_wait_for_the_wave_together_with_the_rest_of_the_manifest()
    {
        const string Annotations = "annotations: {gitops-operator.dev/objects-from: Git, gitops-operator.dev/approve: d1}, labels";
        _git.Commit(
            "Rules of git alone",
            ("canary.yaml", Prometheus("canary").Replace("labels", Annotations, StringComparison.Ordinal)),
            ("production.yaml", Prometheus("production").Replace("labels", Annotations, StringComparison.Ordinal))
        );

        await FollowAsync();

        Assert.Equal(2, _domain.Followed[Canary].Annotations.Count);
        Assert.Empty(_domain.Followed[Production].Annotations);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("canary.yaml")]
    [InlineData("canary-rules.yaml")]
    public async Task Reverted_typo_in_a_canary_releases_a_commit_that_changed_other_files(string file)
    {
        var valid = file == "canary.yaml" ? Prometheus("canary") : Rule("canary");
        var invalid = file == "canary.yaml" ? Prometheus("canary", "banana") : valid.Replace("spec:", "spek:", StringComparison.Ordinal);
        _git.Commit("A typo", (file, invalid));
        await FollowAsync();
        _git.Commit("Another version", ("production.yaml", Prometheus("production", "v3.5.0")));
        await FollowAsync();
        Assert.Equal("v3.4.0", VersionOf(Production));

        _git.Commit("Revert the typo", (file, valid));
        await FollowAsync();

        Assert.Equal("v3.5.0", VersionOf(Production));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Waiting_cluster_starts_its_own_change_when_it_becomes_blocked()
    {
        _git.Commit("Another canary version", ("canary.yaml", Prometheus("canary", "v3.6.0")));
        await FollowAsync();
        _git.Commit("Another version", ("production.yaml", Prometheus("production", "v3.5.0")));
        await FollowAsync();
        Assert.Equal("v3.4.0", VersionOf(Production));

        _life.Known.Report("platform", RolloutReports.Failed(Production, DateTimeOffset.UnixEpoch));
        await FollowAsync();

        Assert.Equal("v3.5.0", VersionOf(Production));
    }

    private static string Prometheus(string name, string version = "v3.4.0") =>
        $$$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: {{{name}}}, namespace: monitoring, labels: {tier: {{{name}}}}}
            spec:
              version: {{{version}}}
              ruleSelector: {matchExpressions: [{key: for, operator: In, values: [{{{name}}}, common]}]}

            """;

    private static string Rule(string name, string expression = "up == 0") =>
        $$$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: {{{name}}}, namespace: monitoring, labels: {for: {{{name}}}}}
            spec:
              groups: [{name: a, rules: [{alert: Down, expr: '{{{expression}}}'}]}]

            """;

    private string? VersionOf(ClusterKey cluster) => _domain.Followed[cluster].Fields["spec.version"];

    private string? ExpressionOf(ClusterKey cluster, string rule) =>
        _domain.Followed[cluster].Fields[$"PrometheusRule monitoring/{rule} spec.groups[0].rules[0].expr"];

    private Task FollowAsync() => _repository.Follower.PassAsync(TestContext.Current.CancellationToken);

    /// <summary>Reports the cluster as converged, with the given skipped resources.</summary>
    private void Converge(ClusterKey cluster, params SkippedResource[] leftOut) =>
        _life.Known.Report(
            "platform",
            new()
            {
                Cluster = cluster,
                Desired = "",
                Phase = ClusterPhase.Converged,
                Summary = "1/1 ready",
                LeftOut = [.. leftOut],
            }
        );
}
