using System.Collections.Immutable;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Tests commits that change more clusters than the limit allows, using a real Git repository.</summary>
[Tier(Tier.Long)]
public sealed partial class BulkChangeLimitTests : IDisposable
{
    private const int Limit = 2;

    private readonly TestRepository _repository = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    [Tier(Tier.Test)]
    public async Task Changes_up_to_the_limit_are_applied_and_new_clusters_do_not_count()
    {
        await using var world = Open(new());
        Commit(("a", 3, ""), ("b", 3, ""), ("c", 3, ""));
        Assert.Equal(["etcd/a with size 3", "etcd/b with size 3", "etcd/c with size 3"], await world.PassAsync());
        Commit(("a", 5, ""), ("b", 5, ""), ("c", 3, ""), ("d", 1, ""), ("e", 1, ""), ("f", 1, ""));
        Assert.Equal(
            [
                "etcd/a with size 5",
                "etcd/b with size 5",
                "etcd/c with size 3",
                "etcd/d with size 1",
                "etcd/e with size 1",
                "etcd/f with size 1",
            ],
            await world.PassAsync()
        );
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Changes_over_the_limit_are_held_until_that_exact_set_is_approved()
    {
        await using var world = Open(new());
        Commit(("a", 3, ""), ("b", 3, ""), ("c", 3, ""), ("d", 3, ""));
        await world.PassAsync();
        Commit(("a", 5, ""), ("b", 5, ""), ("c", 5, ""), ("d", 3, ""), ("e", 1, ""));
        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c kept", "etcd/d with size 3", "etcd/e with size 1"], await world.PassAsync());
        var findings = world.Follower.Report.Findings.Where(finding => finding.Rule == "too-many-clusters-changed").ToList();
        Assert.Equal(["etcd/a", "etcd/b", "etcd/c"], findings.Select(finding => finding.Subject.ToString()));
        Assert.Matches("^3 clusters would change .* limit of 2 ", findings[0].Message);
        var digest = Digest().Match(findings[0].Message).Groups[1].Value;

        // The approval no longer matches, because cluster c now has a different change.
        Commit(("a", 5, digest), ("b", 5, ""), ("c", 7, ""), ("d", 3, ""), ("e", 1, ""));
        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c kept"], (await world.PassAsync())[..3]);

        Commit(("a", 5, digest), ("b", 5, ""), ("c", 5, ""), ("d", 3, ""), ("e", 1, ""));
        Assert.Equal(["etcd/a with size 5", "etcd/b with size 5", "etcd/c with size 5"], (await world.PassAsync())[..3]);
        Assert.DoesNotContain(world.Follower.Report.Findings, finding => finding.Rule == "too-many-clusters-changed");
    }

    [Fact]
    public async Task Approval_annotations_do_not_count_as_changes()
    {
        await using var world = Open(new());
        Commit(("a", 3, ""), ("b", 3, ""), ("c", 3, ""));
        await world.PassAsync();
        Commit(("a", 3, "0123456789abcdef"), ("b", 3, "0123456789abcdef"), ("c", 3, "0123456789abcdef"));
        Assert.DoesNotContain(await world.PassAsync(), taken => taken.EndsWith("kept", StringComparison.Ordinal));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Limit_applies_after_a_restart_to_clusters_with_a_stored_spec()
    {
        Commit(("a", 5, ""), ("b", 5, ""), ("c", 5, ""), ("d", 5, ""));
        await using var world = Open(new() { Remembers = manifest => manifest.Key.Name != "d" });
        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c kept", "etcd/d with size 5"], await world.PassAsync());
    }

    /// <summary>The manifest of a refused change or a suspended cluster can differ from the accepted manifest indefinitely.</summary>
    [Fact]
    public async Task Commit_applied_before_a_restart_does_not_count_as_a_change()
    {
        Commit(("a", 5, ""), ("b", 5, ""), ("c", 5, ""));
        var followed = new RecordedClusterStatus("uid", null) { Revision = _repository.Git(_repository.Work, "rev-parse", "HEAD") };
        var statuses = new RecordedClusterStatuses(
            Enumerable.Range('a', 3).ToImmutableDictionary(name => $"etcd/{(char)name}", _ => followed, StringComparer.Ordinal)
        );
        await using var world = Open(new() { Remembers = _ => true }, statuses);
        Assert.Equal(["etcd/a with size 5", "etcd/b with size 5", "etcd/c with size 5"], await world.PassAsync());

        // A commit that is pushed while the operator is down does count as a change.
        Commit(("a", 7, ""), ("b", 7, ""), ("c", 7, ""));
        await using var next = Open(new() { Remembers = _ => true }, statuses);
        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c kept"], await next.PassAsync());
    }

    /// <summary>In an emergency, there is no time to get an approval. Resuming the clusters does require an approval.</summary>
    [Fact]
    public async Task Bulk_suspend_is_exempt_from_the_limit_but_bulk_resume_is_not()
    {
        await using var world = Open(new());
        Commit(("a", 3, ""), ("b", 3, ""), ("c", 3, ""));
        await world.PassAsync();
        foreach (var (suspend, kept) in ((string, int)[])[("true", 0), ("false", 3)])
        {
            _repository.Commit(
                $"Suspend: {suspend}",
                [
                    .. Names.Select(name =>
                        (
                            $"{name}.yaml",
                            (string?)
                                $$$"""
                                apiVersion: gitops-operator.dev/v1alpha1
                                kind: EtcdCluster
                                metadata: {name: {{{name}}}}
                                spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}, suspend: {{{suspend}}}}
                                """
                        )
                    ),
                ]
            );
            Assert.Equal(kept, (await world.PassAsync()).Count(taken => taken.EndsWith("kept", StringComparison.Ordinal)));
        }
    }

    /// <summary>Changing one rule that many Prometheus servers select has the same impact as changing many manifests.</summary>
    [Fact]
    public async Task Changed_rule_counts_for_each_selecting_Prometheus_even_after_a_restart()
    {
        await using var records = await RepositoryRecordsFixture.StartAsync();
        _repository.Commit("Clusters", [("rule.yaml", Rule("up == 0")), .. Names.Select(name => ($"{name}.yaml", Prometheus(name)))]);
        await using (var first = Open(new() { Domain = "prometheus" }, records: records.Open()))
        {
            await first.PassAsync();
            _repository.Commit("Another threshold", ("rule.yaml", Rule("up == 1")));
            Assert.Equal(Names.Select(name => $"prometheus/{name} kept"), await first.PassAsync());
        }

        await using var second = Open(new() { Domain = "prometheus" }, records: records.Open());

        Assert.Equal(Names.Select(name => $"prometheus/{name} kept"), await second.PassAsync());
        _repository.Commit("As it was", ("rule.yaml", Rule("up == 0")));
        Assert.DoesNotContain(await second.PassAsync(), taken => taken.EndsWith("kept", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Held_rule_edit_supersedes_only_the_manifests_that_the_commit_also_edits()
    {
        var domain = new RecordingDomain { Domain = "prometheus" };
        await using var world = Open(domain);
        string[] names = [.. Names, "d", "e"];
        _repository.Commit("Clusters", [("rule.yaml", Rule("up == 0")), .. names.Select(name => ($"{name}.yaml", Prometheus(name)))]);
        await world.PassAsync();

        _repository.Commit(
            "Another threshold",
            ("rule.yaml", Rule("up == 1")),
            ("b.yaml", WithReplicas(Prometheus("b"))),
            ("c.yaml", Prometheus("c, annotations: {gitops-operator.dev/approve: abcdef0123456789}")),
            ("d.yaml", Prometheus("d, annotations: {gitops-operator.dev/tombstone: 0d9c1b52-7a3e-4f6b-9c21-5e8f4a7b3d10}")),
            ("e.yaml", null)
        );
        await world.PassAsync();

        Assert.All(domain.Kept.Values, source => Assert.Equal("too-many-clusters-changed", source.HoldReason!.Rule));
        Assert.Equal([false, true, true, true, true], ListSuperseded(domain));
    }

    /// <summary>A commit that arrives during the emergency stop reaches its clusters without becoming the baseline.</summary>
    [Fact]
    public async Task Held_rule_edit_supersedes_a_manifest_that_is_newer_than_the_baseline()
    {
        await using var records = await RepositoryRecordsFixture.StartAsync();
        var isStopped = false;
        var domain = new RecordingDomain { Domain = "prometheus" };
        await using var world = Open(domain, records: records.Open(() => isStopped));
        _repository.Commit("Clusters", [("rule.yaml", Rule("up == 0")), .. Names.Select(name => ($"{name}.yaml", Prometheus(name)))]);
        await world.PassAsync();
        isStopped = true;
        _repository.Commit("More replicas", ("b.yaml", WithReplicas(Prometheus("b"))));
        await world.PassAsync();

        _repository.Commit("Revert, and another threshold", ("b.yaml", Prometheus("b")), ("rule.yaml", Rule("up == 1")));
        await world.PassAsync();

        Assert.Equal([false, true, false], ListSuperseded(domain));
    }

    /// <summary>A valid manifest may never get a cluster either, for example because its namespace is missing.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [Tier(Tier.Test)]
    public async Task Removed_manifests_of_clusters_that_never_existed_do_not_count(int size)
    {
        await using var world = Open(Running("d"));
        Commit(("a", size, ""), ("b", size, ""), ("c", size, ""), ("d", 3, ""));
        await world.PassAsync();

        _repository.Commit("Revert", ("a.yaml", null), ("b.yaml", null), ("c.yaml", null));
        Commit(("d", 5, ""));

        Assert.Equal(["etcd/a let go", "etcd/b let go", "etcd/c let go", "etcd/d with size 5"], await world.PassAsync());
        Assert.Empty(world.Errors);
    }

    [Fact]
    public async Task Removed_manifests_of_lost_clusters_count()
    {
        var statuses = Names.ToImmutableDictionary(name => $"etcd/{name}", _ => new RecordedClusterStatus("uid", null));
        await using var world = Open(new(), new(statuses));
        Commit(("a", 3, ""), ("b", 3, ""), ("c", 3, ""), ("d", 3, ""));
        await world.PassAsync();

        _repository.Commit("A folder goes", ("a.yaml", null), ("b.yaml", null), ("c.yaml", null));

        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c kept", "etcd/d with size 3"], await world.PassAsync());
    }

    [Fact]
    public async Task Removed_invalid_manifests_of_running_clusters_count()
    {
        await using var world = Open(Running(Names));
        Commit(("a", 0, ""), ("b", 0, ""), ("c", 0, ""), ("d", 0, ""), ("e", 3, ""));
        await world.PassAsync();

        _repository.Commit("A folder goes", ("a.yaml", null), ("b.yaml", null), ("c.yaml", null), ("d.yaml", null));
        await world.PassAsync();

        Assert.StartsWith("3 clusters were removed", world.Errors[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bulk_removal_is_held_even_after_a_restart()
    {
        await using var records = await RepositoryRecordsFixture.StartAsync();
        Commit(("a", 3, ""), ("b", 3, ""), ("c", 3, ""), ("d", 3, ""));
        await using (var first = Open(new(), records: records.Open()))
        {
            await first.PassAsync();
        }

        _repository.Commit("A folder goes", ("a.yaml", null), ("b.yaml", null), ("c.yaml", null));
        await using var second = Open(Running(Names), records: records.Open());

        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c kept", "etcd/d with size 3"], await second.PassAsync());
    }

    [Fact]
    public async Task Changes_accumulate_across_commits_while_the_operator_is_suspended()
    {
        await using var records = await RepositoryRecordsFixture.StartAsync();
        var isStopped = false;
        await using var world = Open(new(), records: records.Open(() => isStopped));
        Commit(("a", 3, ""), ("b", 3, ""), ("c", 3, ""), ("d", 3, ""));
        await world.PassAsync();

        isStopped = true;
        Commit(("a", 5, ""), ("b", 5, ""));
        await world.PassAsync();
        Commit(("c", 5, ""), ("d", 5, ""));
        Assert.Equal(["etcd/a kept", "etcd/b kept", "etcd/c kept", "etcd/d kept"], await world.PassAsync());

        // Resuming the operator does not approve the changes.
        isStopped = false;
        await world.PassAsync();
        Commit(("e", 1, ""));
        Assert.Equal(4, (await world.PassAsync()).Count(taken => taken.EndsWith("kept", StringComparison.Ordinal)));
    }

    /// <summary>
    /// The clusters apply these changes as soon as the operator resumes, even if the repository is not polled before the next commit.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Changes_committed_during_a_suspension_do_not_count_after_it_ends(bool isRestarted)
    {
        await using var records = await RepositoryRecordsFixture.StartAsync();
        var isStopped = false;
        await using var world = Open(new(), records: records.Open(() => isStopped));
        Commit(("a", 3, ""), ("b", 3, ""), ("c", 3, ""), ("d", 3, ""));
        await world.PassAsync();
        isStopped = true;
        Commit(("a", 5, ""), ("b", 5, ""));
        await world.PassAsync();
        isStopped = false;
        if (isRestarted)
        {
            await world.PassAsync();
        }

        await using var next = isRestarted ? Open(new(), records: records.Open()) : null;
        Commit(("c", 5, ""), ("d", 5, ""));

        Assert.Equal(
            ["etcd/a with size 5", "etcd/b with size 5", "etcd/c with size 5", "etcd/d with size 5"],
            await (next ?? world).PassAsync()
        );
    }

    private static readonly string[] Names = ["a", "b", "c"];

    private static string Prometheus(string name) =>
        $$$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: {{{name}}}}
            spec: {ruleSelector: {}}
            """;

    private static string WithReplicas(string manifest) => manifest.Replace("spec: {", "spec: {replicas: 2, ", StringComparison.Ordinal);

    private static IEnumerable<bool> ListSuperseded(RecordingDomain domain) =>
        domain.Kept.OrderBy(kept => kept.Key).Select(kept => kept.Value.HoldReason!.SupersedesManifest);

    private static string Rule(string expression) =>
        $$$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: rule}
            spec: {groups: [{name: a, rules: [{alert: Down, expr: {{{expression}}}}]}]}
            """;

    private void Commit(params (string Name, int Size, string Approval)[] clusters) =>
        _repository.Commit(
            "clusters",
            [
                .. clusters.Select(cluster =>
                    (
                        $"{cluster.Name}.yaml",
                        (string?)
                            $"""
                            apiVersion: gitops-operator.dev/v1alpha1
                            kind: EtcdCluster
                            metadata:
                              name: {cluster.Name}
                              annotations: {(
                                cluster.Approval.Length == 0 ? "{}" : $"{{gitops-operator.dev/approve: '{cluster.Approval}'}}"
                            )}
                            spec:
                              size: {cluster.Size}
                              version: 3.5.16
                              storage:
                                size: 1Gi

                            """
                    )
                ),
            ]
        );

    private RecordingDomain Running(params string[] names)
    {
        var domain = new RecordingDomain();
        foreach (var name in names)
        {
            domain.LiveOrigins[new("etcd", "default", name)] = new(_repository.FileUrl, $"{name}.yaml");
        }

        return domain;
    }

    private FollowedRepository Open(RecordingDomain domain, RecordedClusterStatuses? statuses = null, RepositoryRecords? records = null) =>
        new(
            "platform",
            _repository,
            new(domain, new RepositoryScope("platform", _repository.FileUrl, "", [])),
            Limit,
            statuses: statuses,
            records: records
        );

    [GeneratedRegex("approve: \"([0-9a-f]{16})\"")]
    private static partial Regex Digest();
}
