using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.OperatorKit.Applied;

namespace GitOpsOperator.Operator.Tests.Applied;

/// <summary>Which source defines a cluster, if mirrors, copies from Flux and applied objects all look alike.</summary>
[Tier(Tier.Long)]
public sealed class AppliedOwnershipTests
{
    [Fact]
    [Tier(Tier.Test)]
    public async Task Object_creates_a_cluster_and_a_typo_stalls_it_without_a_change()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync();
        await world.ApplyAsync("carts");
        var set = await world.WaitForOwnerAsync("carts", AppliedSource.Url);
        await world.WaitForConditionAsync("carts", "Reconciling", "True", "");
        var resource = await world.ReadAsync("carts");
        Assert.Equal((1, null), (resource.Generation(), resource.Finalizers()));
        Assert.Null(set.OwnerReferences());

        await world.ApplyAsync("carts", "size: 1, version: 3.5.30, storage: {size: 1Gi, storageClas: fast}");

        await world.WaitForConditionAsync("carts", "Stalled", "True", "spec.storage.storageClas: unknown field");
        await OperatorWorld.UntilAsync(
            async () => (await world.KubectlAsync("get", "events", "-o", "json")).Contains("storageClas", StringComparison.Ordinal),
            "an event names the field"
        );
        Assert.Equal(set.Generation(), (await world.FindWorkloadAsync("carts"))!.Generation());
    }

    [Fact]
    public async Task Applied_cluster_stays_with_its_object_until_the_object_offers_it_to_Git()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(withGit: true);
        await world.CreateClusterAsync("carts");
        var set = (await world.FindWorkloadAsync("carts"))!;
        world.Git.Commit("carts.yaml", _ => AppliedWorld.Format("carts"));
        await world.StopAsync();
        await world.StartAsync(withGit: true);
        await world.EvaluateAsync();
        Assert.Equal(AppliedSource.Name, world.State.Clusters.FindRepository(AppliedWorld.GetKey("carts")));
        Assert.Contains(world.State.Repositories["platform"].Report.Findings, finding =>
            finding.Message.Contains("source: Git", StringComparison.Ordinal)
        );

        await world.AnnotateAsync("carts", "Git");

        var movedSet = await world.WaitForOwnerAsync("carts", world.Git.RepositoryUrl);
        Assert.Equal((set.Uid(), set.Generation()), (movedSet.Uid(), movedSet.Generation()));
        await world.EvaluateAsync();
        await world.KubectlAsync("delete", "etcdcluster/carts");
        await world.EvaluateAsync();
        Assert.Equal(set.Uid(), (await world.FindWorkloadAsync("carts"))?.Uid());
    }

    [Fact]
    public async Task Orphan_of_a_deleted_object_goes_to_Git_only_if_the_manifest_asks_for_it()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(withGit: true);
        await world.CreateClusterAsync("carts", $"{AppliedWorld.Spec}, deletionPolicy: Retain");
        await world.KubectlAsync("delete", "etcdcluster/carts");
        await world.WaitForReportAsync("carts", report => report.Phase == ClusterPhase.Orphaned);

        world.Git.Commit("carts.yaml", _ => AppliedWorld.Format("carts"));
        await world.EvaluateAsync();
        Assert.Contains(world.State.Repositories["platform"].Report.Findings, finding =>
            finding.Message.Contains("source: Git", StringComparison.Ordinal)
        );
        Assert.Null(world.State.Clusters.FindRepository(AppliedWorld.GetKey("carts")));

        world.Git.Commit("carts.yaml", _ => AppliedWorld.Format("carts", metadata: ", annotations: {gitops-operator.dev/source: Git}"));
        await world.WaitForOwnerAsync("carts", world.Git.RepositoryUrl);
    }

    [Fact]
    public async Task Orphan_of_Git_stays_a_mirror_until_it_is_annotated()
    {
        await using var world = await AppliedWorld.CreateAsync();
        world.Git.Commit("carts.yaml", _ => AppliedWorld.Format("carts"));
        await world.StartAsync(withGit: true);
        var set = await world.WaitForOwnerAsync("carts", world.Git.RepositoryUrl);
        await world.WaitForMirrorAsync("carts");
        world.Git.Commit("carts.yaml", _ => "");
        await world.WaitForConditionAsync("carts", "Accepted", "False", "Orphaned");
        await world.EvaluateAsync();
        Assert.Null(world.State.Clusters.FindRepository(AppliedWorld.GetKey("carts")));

        await world.AnnotateAsync("carts", "Applied");

        Assert.Equal(set.Generation(), (await world.WaitForOwnerAsync("carts", AppliedSource.Url)).Generation());
        Assert.Null((await world.ReadAsync("carts")).GetAnnotation(ObjectLabels.RepositoryAnnotation));

        // A server-side apply fails if the operator still owns the field.
        await world.ApplyAsync("carts", "size: 3, version: 3.5.16, storage: {size: 1Gi}");
        await world.WaitForReportAsync("carts", report => report.Desired.StartsWith("3 members", StringComparison.Ordinal));
        Assert.Equal(3, (int)(await world.ReadAsync("carts")).Spec!["size"]!);
    }

    [Fact]
    public async Task New_object_does_not_take_an_orphan_of_Git()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(withGit: true);
        await world.WaitForOwnerAsync("orders", world.Git.RepositoryUrl);
        await world.StopAsync();
        await world.StartAsync();
        await world.KubectlAsync("delete", "etcdcluster/orders", "--ignore-not-found");

        await world.ApplyAsync("orders");

        await world.WaitForConditionAsync("orders", "Stalled", "True", "OwnedByRepository");
        Assert.Null(world.State.Clusters.FindRepository(AppliedWorld.GetKey("orders")));
    }

    [Fact]
    public async Task Restored_mirror_creates_no_cluster()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync();

        await world.ApplyAsync(
            "carts",
            metadata: ", annotations: {gitops-operator.dev/repository: 'https://git.example.com/a.git'}",
            manager: "velero"
        );

        await world.WaitForConditionAsync("carts", "Ready", "False", "marks it as the mirror");
        Assert.Null(await world.FindWorkloadAsync("carts"));
    }

    [Fact]
    public async Task Object_from_before_the_feature_needs_an_annotation()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(withGit: true, configuration => configuration.AppliedObjects.Enabled = false);
        await world.ApplyAsync("carts");
        await world.WaitForConditionAsync("carts", "Stalled", "True", "appliedObjects is not enabled");
        await world.StopAsync();

        await world.StartAsync(withGit: true);
        await world.WaitForConditionAsync("carts", "Stalled", "True", "CreatedBeforeEnabled");
        await world.EvaluateAsync();
        Assert.Null(await world.FindWorkloadAsync("carts"));

        await world.AnnotateAsync("carts", "Applied");
        await world.WaitForOwnerAsync("carts", AppliedSource.Url);
    }

    [Theory]
    [InlineData("kustomize-controller")]
    [InlineData("argocd-controller")]
    public async Task Object_from_a_delivery_tool_is_a_copy_only_if_a_repository_defines_its_cluster(string manager)
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(withGit: true, configuration => configuration.Repositories[0].Interval = TimeSpan.FromHours(1));
        world.Git.Commit("copy.yaml", _ => AppliedWorld.Format("copy"));

        await world.ApplyAsync("copy", manager: manager);
        await world.ApplyAsync("own", manager: manager);

        await world.WaitForOwnerAsync("own", AppliedSource.Url);
        await world.WaitForOwnerAsync("copy", world.Git.RepositoryUrl);
    }

    [Fact]
    public async Task Copy_that_an_earlier_release_ignored_creates_no_cluster()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.ApplyAsync("copy", manager: "argocd-controller");
        const string Status = """
            {"status": {"conditions": [{"type": "Ready", "status": "False", "reason": "CopyOfGit",
                "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
            """;
        await world.KubectlAsync("patch", "etcdcluster/copy", "--subresource=status", "--type=merge", "-p", Status);

        await world.StartAsync(withGit: true);

        await world.WaitForConditionAsync("copy", "Stalled", "True", "source=Applied");
        Assert.Null(await world.FindWorkloadAsync("copy"));
    }

    [Fact]
    public async Task Git_wins_a_new_cluster_that_the_operator_has_not_polled_yet()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(withGit: true, configuration => configuration.Repositories[0].Interval = TimeSpan.FromHours(1));
        world.Git.Commit("carts.yaml", _ => AppliedWorld.Format("carts"));

        await world.ApplyAsync("carts", "size: 1, version: 3.5.30, storage: {size: 1Gi}");

        await world.WaitForOwnerAsync("carts", world.Git.RepositoryUrl);
    }

    [Fact]
    public async Task New_object_waits_while_a_covering_repository_cannot_be_fetched()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(withGit: true);
        Directory.Move(world.Git.RepositoryUrl, $"{world.Git.RepositoryUrl}-gone");

        await world.ApplyAsync("carts");
        await world.WaitForConditionAsync("carts", "Ready", "False", "because it has errors");
        Assert.Null(await world.FindWorkloadAsync("carts"));

        Directory.Move($"{world.Git.RepositoryUrl}-gone", world.Git.RepositoryUrl);
        await world.WaitForOwnerAsync("carts", AppliedSource.Url);
    }

    [Fact]
    public async Task Object_of_another_operator_gets_neither_a_cluster_nor_a_status()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync();

        await world.ApplyAsync("carts", metadata: ", labels: {gitops-operator.dev/owner: other}");
        await world.EvaluateAsync();

        Assert.Null(await world.FindWorkloadAsync("carts"));
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse("""{"observedGeneration": -1}"""), (await world.ReadAsync("carts")).Status));
    }

    [Theory]
    [InlineData("kube-system", "", "metadata.namespace")]
    [InlineData("default", ", image: {repository: registry.example.com/etcd}", "spec.image")]
    [InlineData("default", ", importFrom: {endpoint: 'http://127.0.0.1:1'}", "appliedObjects.allow.importFrom")]
    [InlineData("default", ", podTemplate: {spec: {volumes: [{name: host, hostPath: {path: /}}]}}", "appliedObjects.allow.privileges")]
    [InlineData("default", ", podTemplate: {spec: {serviceAccountName: admin}}", "service account")]
    public async Task Object_that_allow_excludes_is_stalled_and_creates_nothing(string @namespace, string fields, string cause)
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(configure: configuration =>
            configuration.AppliedObjects.Allow = new()
            {
                Namespaces = ["default"],
                Images = ["gcr.io/etcd-development"],
                ServiceAccounts = ["default"],
            }
        );

        await world.ApplyAsync("carts", AppliedWorld.Spec + fields, $", namespace: {@namespace}");

        await world.WaitForConditionAsync("carts", "Stalled", "True", cause, @namespace);
        Assert.DoesNotContain("carts", await world.KubectlAsync("get", "configmaps,statefulsets,services", "-A"), StringComparison.Ordinal);
        Assert.Equal(ClusterPhase.Refused, ReportedCluster.ListAll(world.State).Single().Report.Phase);
    }
}
