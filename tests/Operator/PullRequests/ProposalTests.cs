using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;

namespace GitOpsOperator.Operator.Tests.PullRequests;

/// <summary>Tests the changes that are reported for a pull request, for each kind of manifest.</summary>
[Tier(Tier.Long)]
public sealed class ProposalTests : IDisposable
{
    private const string Alertmanager = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: monitoring}
        spec:
          version: v0.33.1
          replicas: 3
          alertmanagerConfigSelector: {}
          alertmanagerConfigNamespaceSelector: {matchLabels: {team: orders}}

        """;

    private const string WithBase = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: orders}
        spec:
          alertmanagerConfiguration: {name: orders}

        """;

    private const string Receiver = """
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata: {name: orders, namespace: orders}
        spec:
          route: {receiver: on-call}
          receivers:
            - name: on-call
              webhookConfigs: [{urlSecret: {name: on-call, key: url}}]

        """;

    private const string Prometheus = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec:
          ruleSelector: {matchLabels: {role: alerts}}
          ruleNamespaceSelector: {matchLabels: {team: orders}}

        """;

    private const string Rule = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: orders, namespace: orders, labels: {role: alerts}}
        spec:
          groups:
            - name: orders
              rules:
                - alert: OrdersDown
                  expr: up{job="orders"} == 0

        """;

    private readonly TestRepository _git = new();

    public void Dispose() => _git.Dispose();

    /// <summary>Namespace labels are not stored in Git, so the comparison must assume that a namespace selector can match.</summary>
    [Theory]
    [Tier(Tier.Test)]
    [InlineData(Alertmanager, Receiver, "name: on-call, key: url", "name: nobody, key: url", "AlertmanagerConfig orders/orders")]
    [InlineData(WithBase, Receiver, "name: on-call, key: url", "name: nobody, key: url", "AlertmanagerConfig orders/orders")]
    [InlineData(Prometheus, Rule, "== 0", "== 1", "PrometheusRule orders/orders")]
    public async Task Editing_or_deleting_a_selected_resource_changes_the_selecting_cluster(
        string cluster,
        string part,
        string was,
        string becomes,
        string name
    )
    {
        _git.Commit("Clusters", ("main.yaml", cluster), ("part.yaml", part));

        var edited = Assert.Single((await CompareAsync(("part.yaml", part.Replace(was, becomes, StringComparison.Ordinal)))).Changes);
        Assert.Equal(name, Assert.Single(edited.Fields).Resource);
        var deleted = Assert.Single((await CompareAsync(("part.yaml", null))).Changes);
        Assert.All(deleted.Fields, field => Assert.Equal((name, null), (field.Resource, field.NewValue)));
        Assert.Equal(ManifestChangeKind.Changed, deleted.Change);
    }

    [Theory]
    [InlineData(Alertmanager, Receiver)]
    [InlineData(Prometheus, Rule)]
    public async Task Invalid_selected_resource_is_an_error_and_changes_no_cluster(string cluster, string part)
    {
        _git.Commit("Clusters", ("main.yaml", cluster), ("part.yaml", part));

        var proposal = await CompareAsync(("part.yaml", part.Replace("spec:", "spek:", StringComparison.Ordinal)));

        Assert.Empty(proposal.Changes);
        Assert.Contains(proposal.Findings, finding => finding.Severity == FindingSeverity.Error);
    }

    [Fact]
    public async Task Known_error_repeated_in_a_second_manifest_is_reported_as_new()
    {
        var broken = Etcd("a").Replace("size: 3", "sizee: 3", StringComparison.Ordinal);
        _git.Commit("Known already", ("fleet.yaml", $"{broken}---\n{Etcd("b")}"));

        var proposal = await CompareAsync(
            ("fleet.yaml", $"{broken}---\n{Etcd("b").Replace("size: 3", "sizee: 3", StringComparison.Ordinal)}")
        );

        Assert.All(proposal.Findings, finding => Assert.Equal("etcd/b", finding.Subject.ToString()));
        Assert.Contains(proposal.Findings, finding => finding.Severity == FindingSeverity.Error);
        Assert.NotEqual(0, proposal.ErrorsBefore);
    }

    /// <summary>After the merge, the operator would not apply any edit to the invalid manifest.</summary>
    [Fact]
    public async Task Existing_errors_are_reported_only_if_their_manifest_is_edited()
    {
        var broken = Etcd("a").Replace("size: 3", "sizee: 3", StringComparison.Ordinal);
        _git.Commit("Known already", ("fleet.yaml", $"{broken}---\n{Etcd("b")}"));

        var edited = await CompareAsync(("fleet.yaml", $"{broken.Replace("1Gi", "2Gi", StringComparison.Ordinal)}---\n{Etcd("b")}"));
        Assert.Contains(edited.Findings, finding => finding.Severity == FindingSeverity.Error && finding.Field == "spec.sizee");

        var beside = await CompareAsync(
            ("fleet.yaml", $"# A fleet\n---\n{broken}---\n{Etcd("b").Replace("1Gi", "2Gi", StringComparison.Ordinal)}")
        );
        Assert.Empty(beside.Findings);
        Assert.Equal("etcd/b", Assert.Single(beside.Changes).Cluster.ToString());
    }

    /// <summary>After the merge, the operator would keep the cluster and report the same error.</summary>
    [Fact]
    public async Task Emptying_a_file_is_an_error_but_deleting_it_releases_the_cluster()
    {
        _git.Commit("Clusters", ("a.yaml", Etcd("a")), ("b.yaml", Etcd("b")));

        var emptied = await CompareAsync(("a.yaml", "# " + Etcd("a").Replace("\n", "\n# ", StringComparison.Ordinal)));
        Assert.Empty(emptied.Changes);
        Assert.Equal("nothing-defined-any-more", Assert.Single(emptied.Findings).Rule);

        var deleted = await CompareAsync(("a.yaml", null));
        Assert.Equal(ManifestChangeKind.Removed, Assert.Single(deleted.Changes).Change);
    }

    [Theory]
    [InlineData("---\n")]
    [InlineData("---\napiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: b}\nspec:\n  size: 3\n")]
    public async Task Truncating_a_file_is_an_error_and_releases_no_cluster(string tail)
    {
        _git.Commit("Clusters", ("fleet.yaml", $"{Etcd("a")}---\n{Etcd("b")}---\n{Etcd("c")}"));

        var proposal = await CompareAsync(("fleet.yaml", Etcd("a") + tail));

        Assert.Empty(proposal.Changes);
        Assert.Contains(proposal.Findings, finding => finding is { Rule: "file-truncated", Subject.Name: "c" });
    }

    [Fact]
    public async Task Correcting_a_truncated_file_shows_whether_its_clusters_are_released()
    {
        var fleet = $"{Etcd("a")}---\n{Etcd("b")}";
        _git.Commit("Clusters", ("fleet.yaml", fleet));
        _git.Commit("Cut", ("fleet.yaml", $"{Etcd("a")}---\n"));

        var released = Assert.Single((await CompareAsync(("fleet.yaml", Etcd("a")))).Changes);
        var restored = Assert.Single((await CompareAsync(("fleet.yaml", fleet))).Changes);
        var unrelated = await CompareAsync(("other.yaml", Etcd("other")));

        Assert.Equal(("b", ManifestChangeKind.Removed), (released.Cluster.Name, released.Change));
        Assert.Equal(("b", ManifestChangeKind.Changed), (restored.Cluster.Name, restored.Change));
        Assert.DoesNotContain(unrelated.Findings, finding => finding.Severity == FindingSeverity.Error);
    }

    /// <summary>Until the merge, the operator manages the cluster with its last accepted manifest.</summary>
    [Fact]
    public async Task Deleting_an_invalid_manifest_releases_its_cluster()
    {
        _git.Commit("A slip", ("a.yaml", Etcd("a").Replace("size: 3", "sizee: 3", StringComparison.Ordinal)), ("b.yaml", Etcd("b")));

        var proposal = await CompareAsync(("a.yaml", null));

        var change = Assert.Single(proposal.Changes);
        Assert.Equal(("etcd/a", ManifestChangeKind.Removed, 2), ($"{change.Cluster}", change.Change, proposal.TotalClusters));
    }

    /// <summary>
    /// The cluster is released as soon as the other file is fixed, and the pull request with that fix cannot detect the release.
    /// </summary>
    [Fact]
    public async Task Deleting_a_manifest_releases_its_cluster_even_if_another_file_is_unparsable()
    {
        _git.Commit(
            "A slip",
            ("a.yaml", Etcd("a")),
            ("b.yaml", Etcd("b")),
            ("c.yaml", "apiVersion: gitops-operator.dev/v1alpha1\nkind: [\n")
        );

        var proposal = await CompareAsync(("a.yaml", null));

        Assert.NotEqual(0, proposal.ErrorsBefore);
        Assert.Equal(ManifestChangeKind.Removed, Assert.Single(proposal.Changes).Change);
    }

    [Fact]
    public async Task Fixing_an_invalid_manifest_counts_as_a_change_not_an_addition()
    {
        _git.Commit("A slip", ("a.yaml", Etcd("a").Replace("size: 3", "sizee: 3", StringComparison.Ordinal)), ("b.yaml", Etcd("b")));

        Assert.Equal(ManifestChangeKind.Changed, Assert.Single((await CompareAsync(("a.yaml", Etcd("a")))).Changes).Change);
    }

    [Fact]
    public async Task Approval_on_any_manifest_applies_to_the_whole_pull_request()
    {
        _git.Commit("Clusters", ("a.yaml", Etcd("a")), ("b.yaml", Etcd("b")));
        var approving = Etcd("b").Replace("name: b", "name: b, annotations: {gitops-operator.dev/approve: d1}", StringComparison.Ordinal);

        var proposal = await CompareAsync(("b.yaml", approving));

        Assert.Equal(["d1"], proposal.Approvals);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Changing_one_monitor_shares_the_field_paths_of_unchanged_monitors_in_memory()
    {
        const string Selecting = """
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main}
            spec: {version: v3.5.0, serviceMonitorSelector: {}}
            """;
        var others = string.Join("\n---\n", Enumerable.Range(1, 1_000).Select(number => Monitor(number, "port: web, interval: 30s")));
        _git.Commit("Monitors", ("main.yaml", Selecting), ("others.yaml", others), ("one.yaml", Monitor(0, "port: web, interval: 30s")));
        var memory = new ProposalMemory(new RepositoryBudgets(["a"], 512 << 20).Memory["a"], TimeSpan.FromHours(1));

        var proposal = memory.MeasureAndEnforceBudget(
            await CompareAsync(("one.yaml", Monitor(0, "port: api, path: /all"))),
            isTrusted: true
        );

        Assert.InRange(proposal.Bytes, 1, 32 << 10);
        var change = Assert.Single(proposal.Changes);
        var fields = change.Manifest!.Fields;
        Assert.Equal(3, change.Fields.Length);
        Assert.Equal(change.Fields.AsEnumerable(), FieldChange.Compare(change.PreviousManifest!.Fields, fields));
        var paths = change.PreviousManifest.Fields.Keys.ToHashSet<object>(ReferenceEqualityComparer.Instance);
        Assert.InRange(fields.Keys.Count(path => !paths.Contains(path)), 1, 2);

        static string Monitor(int number, string endpoint) =>
            $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: ServiceMonitor
                metadata: {name: m{{number}} }
                spec: {selector: {}, endpoints: [{ {{endpoint}} }]}
                """;
    }

    /// <summary>
    /// An Alertmanager keeps a reference to every selected AlertmanagerConfig. Its fields are computed on demand and retain no memory.
    /// </summary>
    [Fact]
    public async Task Changed_Alertmanager_is_charged_one_reference_for_each_selected_config()
    {
        const string Selecting = """
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main}
            spec: {version: v0.28.1, replicas: 1, alertmanagerConfigSelector: {}}
            """;
        var changed = ("main.yaml", Selecting.Replace("replicas: 1", "replicas: 2", StringComparison.Ordinal));
        var memory = new ProposalMemory(new RepositoryBudgets(["a"], 512 << 20).Memory["a"], TimeSpan.FromHours(1));
        _git.Commit("An Alertmanager", ("main.yaml", Selecting));
        var alone = memory.MeasureAndEnforceBudget(await CompareAsync(changed), isTrusted: true);
        _git.Commit("Configs", ("configs.yaml", string.Join("\n---\n", Enumerable.Range(1, 100).Select(Config))));

        var withConfigs = memory.MeasureAndEnforceBudget(await CompareAsync(changed), isTrusted: true);

        Assert.Equal(100 * IntPtr.Size, withConfigs.Bytes - alone.Bytes);
        var document = Assert.Single(withConfigs.Changes).Manifest!;
        Assert.NotSame(document.Fields, document.Fields);

        static string Config(int number) =>
            $$"""
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: AlertmanagerConfig
                metadata: {name: c{{number}} }
                spec: {route: {receiver: nobody}, receivers: [{name: nobody}]}
                """;
    }

    private static string Etcd(string name) =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{name}}}
            spec:
              size: 3
              version: 3.5.16
              storage: {size: 1Gi}

            """;

    /// <summary>Commits the files to a new branch and compares that branch with the main branch.</summary>
    private async Task<Proposal> CompareAsync(params (string Path, string? Content)[] files)
    {
        var token = TestContext.Current.CancellationToken;
        var branch = $"proposal-{Guid.NewGuid()}";
        _git.Git(_git.Work, "checkout", "--quiet", "-b", branch, "main");
        var head = _git.Commit("A proposal", files);
        _git.Git(_git.Work, "checkout", "--quiet", "main");
        using var mirror = GitMirror.Open(_git.Folder(branch), new() { Url = _git.FileUrl }, new GitNetwork(TimeProvider.System));
        Assert.IsNotType<PollResult.Failed>(await mirror.PollAsync(token));
        Assert.Equal(head, (await mirror.FetchProposalAsync($"refs/heads/{branch}", "1", token)).Commit);
        return new Proposals(mirror, Modules.AllKinds, ManifestPolicy.Everything).CompareWithTarget(mirror.Revision!, head);
    }
}
