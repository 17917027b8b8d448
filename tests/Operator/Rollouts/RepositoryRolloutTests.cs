using GitOpsOperator.Operator.Tests.Repositories;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Rolls out commits from a real Git repository to two Prometheus servers, one of which is a canary.</summary>
[Tier(Tier.Long)]
public sealed class RepositoryRolloutTests : IAsyncLifetime
{
    private static readonly ClusterKey Canary = new("prometheus", "monitoring", "canary");
    private static readonly ClusterKey Production = new("prometheus", "monitoring", "production");

    private readonly TestRepository _git = new();
    private readonly RecordingDomain _domain = new() { Domain = "prometheus" };
    private bool _isStopped;
    private RepositoryRecordsFixture _records = null!;
    private OperatorIncarnation _life = null!;
    private FollowedRepository _repository = null!;

    public async ValueTask InitializeAsync()
    {
        _records = await RepositoryRecordsFixture.StartAsync();
        foreach (var cluster in (ClusterKey[])[Canary, Production])
        {
            _domain.LiveOrigins[cluster] = new(_git.FileUrl, $"{cluster.Name}.yaml");
        }

        _git.Commit(
            "Clusters",
            ("canary.yaml", Prometheus("canary")),
            ("production.yaml", Prometheus("production")),
            ("canary-rules.yaml", Rule("canary")),
            ("production-rules.yaml", Rule("production")),
            ("rules.yaml", Rule("common"))
        );
        _domain.Remembers = manifest => _domain.Followed.TryGetValue(manifest.Key, out var last) && manifest.DiffersFrom(last);
        StartOperator();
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

        Assert.Equal(("up == 1", "up == 0"), (GetExpression(Canary, "common"), GetExpression(Production, "common")));
        Converge(Canary);
        await FollowAsync();
        Assert.Equal("up == 1", GetExpression(Production, "common"));
    }

    [Fact]
    public async Task Removing_all_waves_clears_the_stored_rollout()
    {
        Assert.NotEmpty((await _records.Open().ReadAsync("platform.rollout", TestContext.Current.CancellationToken))!);
        var life = new OperatorIncarnation(new() { Domain = "prometheus" }, new RepositoryScope("platform", _git.FileUrl, "", []));
        await using var without = new FollowedRepository("platform", _git, life, records: _records.Open(), waves: new([], 1));

        await without.PassAsync();

        Assert.Equal("", await _records.Open().ReadAsync("platform.rollout", TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Typo_in_the_canary_label_does_not_let_later_waves_start_early()
    {
        _git.Commit(
            "Another version",
            ("canary.yaml", Prometheus("canary", "v3.5.0").Replace("tier: canary", "tier: canari", StringComparison.Ordinal)),
            ("production.yaml", Prometheus("production", "v3.5.0"))
        );

        await FollowAsync();

        Assert.Equal(("v3.5.0", "v3.4.0"), (GetVersion(Canary), GetVersion(Production)));
        Converge(Canary);
        await FollowAsync();
        Assert.Equal("v3.5.0", GetVersion(Production));
    }

    [Fact]
    public async Task Waiting_cluster_reports_a_manifest_that_becomes_invalid()
    {
        _git.Commit("Another threshold", ("rules.yaml", Rule("common", "up == 1")));
        await FollowAsync();
        Assert.Equal("wave-not-begun", _domain.Held[Production].Rule);

        _git.Commit("A slip", ("production.yaml", Prometheus("production", "banana")));
        await FollowAsync();

        Assert.Equal("document-unusable", _domain.Kept[Production].HoldReason!.Rule);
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
        Assert.Equal(("v3.5.0", "v3.4.0"), (GetVersion(misnamed), GetVersion(Production)));
        Converge(misnamed);
        await FollowAsync();
        Assert.Equal("v3.5.0", GetVersion(Production));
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
        Assert.Equal(version, GetVersion(renamed));

        _git.Commit("Another version", ("production.yaml", Rename(Prometheus("production", "v3.5.0"))));
        await FollowAsync();

        Assert.Equal(version, GetVersion(renamed));
        Converge(Canary);
        await FollowAsync();
        Assert.Equal("v3.5.0", GetVersion(renamed));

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

        Assert.Equal("up == 0", GetExpression(Production, "production"));
        Assert.Contains(
            "prometheus/monitoring/canary has selected an invalid resource",
            _domain.Held[Production].Reason,
            StringComparison.Ordinal
        );
        _git.Commit("Corrected", ("canary-rules.yaml", Rule("canary", "up == 1")));
        await FollowAsync();
        Converge(Canary);
        await FollowAsync();
        Assert.Equal("up == 1", GetExpression(Production, "production"));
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

        Assert.Equal("up == 0", GetExpression(Production, "common"));
        Converge(Canary, SkippedResource.Create("rules.yaml:1", "PrometheusRule monitoring/other", "it never was right"));
        await FollowAsync();
        Assert.Equal("up == bool(", GetExpression(Production, "common"));
    }

    /// <summary>This annotation makes a Prometheus drop all selected resources that are not in Git.</summary>
    [Fact]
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
        Assert.Equal("v3.4.0", GetVersion(Production));

        _git.Commit("Revert the typo", (file, valid));
        await FollowAsync();

        Assert.Equal("v3.5.0", GetVersion(Production));
    }

    [Fact]
    public async Task Waiting_cluster_starts_its_own_change_when_it_becomes_blocked()
    {
        _git.Commit("Another canary version", ("canary.yaml", Prometheus("canary", "v3.6.0")));
        await FollowAsync();
        _git.Commit("Another version", ("production.yaml", Prometheus("production", "v3.5.0")));
        await FollowAsync();
        Assert.Equal("v3.4.0", GetVersion(Production));

        _life.Known.StoreReport("platform", RolloutReports.Failed(Production, DateTimeOffset.UnixEpoch));
        await FollowAsync();

        Assert.Equal("v3.5.0", GetVersion(Production));
    }

    [Fact]
    public async Task Former_canary_leaves_its_wave_while_another_manifest_is_invalid()
    {
        _git.Commit(
            "Swap the roles",
            ("other.yaml", Prometheus("other", "banana")),
            ("canary.yaml", Labeled("canary", "production", "v3.4.0")),
            ("production.yaml", Labeled("production", "canary", "v3.4.0"))
        );
        await FollowAsync();

        foreach (var (before, after) in ((string, string)[])[("v3.4.0", "v3.5.0"), ("v3.5.0", "v3.6.0")])
        {
            _git.Commit(
                "Another version",
                ("canary.yaml", Labeled("canary", "production", after)),
                ("production.yaml", Labeled("production", "canary", after))
            );
            await FollowAsync();
            Assert.Equal((before, after), (GetVersion(Canary), GetVersion(Production)));
            Converge(Production);
            await FollowAsync();
            Assert.Equal(after, GetVersion(Canary));
            Assert.StartsWith("wave 2 of 2 (rest)", _repository.Follower.Report.Rollout!.Summary, StringComparison.Ordinal);
            await FollowAsync();
            Assert.StartsWith("wave 2 of 2 (rest)", _repository.Follower.Report.Rollout!.Summary, StringComparison.Ordinal);
            Converge(Canary);
            await FollowAsync();
        }

        static string Labeled(string name, string tier, string version) =>
            Prometheus(name, version).Replace($"tier: {name}", $"tier: {tier}", StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Rollout_stops_while_its_record_cannot_be_written()
    {
        _records.IsDenied = true;

        await UpgradeAsync();

        Assert.Equal("v3.4.0", GetVersion(Canary));
        Assert.Contains(
            $"ConfigMap default/{RepositoryRecordsFixture.Name}",
            _repository.Follower.Report.Rollout!.Stopped,
            StringComparison.Ordinal
        );
        await RestoreAccessAsync();
        Assert.Equal(("v3.5.0", "v3.4.0"), (GetVersion(Canary), GetVersion(Production)));
    }

    /// <summary>Only the record shows that the canary was reverted before it passed the change.</summary>
    [Fact]
    public async Task Record_that_cannot_be_read_after_a_restart_is_used_when_access_returns()
    {
        await UpgradeAsync();
        _git.Commit("Revert the canary", ("canary.yaml", Prometheus("canary")));
        await FollowAsync();
        _records.IsDenied = true;

        await RestartAsync();
        Assert.Equal("v3.4.0", GetVersion(Production));
        await RestoreAccessAsync();

        Assert.Equal("v3.4.0", GetVersion(Production));
        Assert.Contains("no longer has the change", _repository.Follower.Report.Rollout!.Stopped, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Revert_reaches_a_cluster_during_the_emergency_stop()
    {
        await UpgradeAsync();
        _isStopped = true;

        await RevertAsync();

        Assert.Equal("v3.4.0", GetVersion(Canary));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Revert_reaches_a_cluster_and_stays_in_effect_while_the_record_cannot_be_written()
    {
        await UpgradeAsync();
        _records.IsDenied = true;

        await RevertAsync();
        Assert.Equal("v3.4.0", GetVersion(Canary));
        _git.Commit("A third version", ("canary.yaml", Prometheus("canary", "v3.6.0")));
        await FollowAsync();

        Assert.Equal(("v3.4.0", "rollout-stopped"), (GetVersion(Canary), _domain.Held[Canary].Rule));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reviewed_plan_of_a_waiting_cluster_survives_a_restart_until_the_manifest_changes(bool isEditedAgain)
    {
        var plan = new ReviewedPlan(
            "pull request 7",
            Completes: true,
            ToleratedFailureCount: null,
            LosesData: false,
            0,
            0,
            0,
            RestartCount: 1
        );
        (string Path, string Text)[] files =
        [
            ("canary-rules.yaml", Rule("canary")),
            ("production-rules.yaml", Rule("production")),
            ("production.yaml", Prometheus("production", "v3.5.0")),
            ("rules.yaml", Rule("common")),
        ];
        var read = new ManifestReader(Modules.AllKinds).Read([
            .. files.Select(file => new SourceFile(file.Path, file.Path, Encoding.UTF8.GetBytes(file.Text))),
        ]);
        _repository.Reviewed.SetPlans(7, [(Assert.Single(read.Manifests), plan)], serverDigests: []);
        await UpgradeAsync();
        var whileWaiting = _domain.Sources[Production].ReviewedPlan;

        await RestartAsync();
        if (isEditedAgain)
        {
            _git.Commit("Another version", ("production.yaml", Prometheus("production", "v3.5.1")));
        }

        Converge(Canary);
        await FollowAsync();
        await FollowAsync();

        Assert.Equal(isEditedAgain ? "v3.5.1" : "v3.5.0", GetVersion(Production));
        Assert.Equal(isEditedAgain ? null : plan, _domain.Sources[Production].ReviewedPlan);
        Assert.Null(whileWaiting);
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

    private string? GetVersion(ClusterKey cluster) => _domain.Followed[cluster].Fields["spec.version"];

    private string? GetExpression(ClusterKey cluster, string rule) =>
        _domain.Followed[cluster].Fields[$"PrometheusRule monitoring/{rule} spec.groups[0].rules[0].expr"];

    private void StartOperator()
    {
        _life = new(_domain, new RepositoryScope("platform", _git.FileUrl, "", []));
        _repository = new(
            "platform",
            _git,
            _life,
            records: _records.Open(() => _isStopped),
            waves: new(
                [new("canary", new(SpecNode.Parse("""{"matchLabels": {"tier": "canary"}}""")), ["*"], TimeSpan.Zero, 0)],
                stopAfterFailures: 1
            )
        );
    }

    private async Task RestartAsync()
    {
        await _repository.DisposeAsync();
        StartOperator();
        await FollowAsync();
    }

    private Task RestoreAccessAsync()
    {
        _records.IsDenied = false;
        return FollowAsync();
    }

    private Task UpgradeAsync()
    {
        _git.Commit(
            "Another version",
            ("canary.yaml", Prometheus("canary", "v3.5.0")),
            ("production.yaml", Prometheus("production", "v3.5.0"))
        );
        return FollowAsync();
    }

    private Task RevertAsync()
    {
        _git.Commit("Revert", ("canary.yaml", Prometheus("canary")), ("production.yaml", Prometheus("production")));
        return FollowAsync();
    }

    private Task FollowAsync() => _repository.Follower.SyncAsync(TestContext.Current.CancellationToken);

    /// <summary>Reports the cluster as converged, with the given skipped resources.</summary>
    private void Converge(ClusterKey cluster, params SkippedResource[] skipped) =>
        _life.Known.StoreReport(
            "platform",
            new()
            {
                Cluster = cluster,
                Desired = "",
                Phase = ClusterPhase.Converged,
                Summary = "1/1 ready",
                Skipped = [.. skipped],
            }
        );
}
