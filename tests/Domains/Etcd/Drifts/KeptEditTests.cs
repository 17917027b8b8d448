using GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.TestKit.Drift;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.Domains.Etcd.Tests.Drifts;

/// <summary>Commits the lines of the drift report, and compares the plan with the run of the real reconcile loop.</summary>
[Tier(Tier.Test)]
public sealed class KeptEditTests
{
    private const string Memory =
        """{"op": "replace", "path": "/spec/template/spec/containers/0/resources/limits/memory", "value": "2Gi"}""";
    private const string Flag = """{"op": "add", "path": "/spec/template/spec/containers/0/args/0", "value": "--election-timeout=3000"}""";

    [Theory]
    [InlineData(3, 2, "suspend: true", false, "{}", 1)]
    [InlineData(1, 1, "mode: report", false, "{}", 0)]
    [InlineData(1, 1, "suspend: true", true, "{}", 0)]
    [InlineData(1, 0, "suspend: true", true, "{}", 1)]
    [InlineData(1, 1, "suspend: true", false, "{options: {snapshotCount: 5000}}", 1)]
    [InlineData(3, 1, "suspend: true", false, "{storage: {size: 30Gi}}", 3, Traits = [Tier.Trait, Tier.Long])]
    public void Adopted_edit_is_never_undone_and_restarts_only_other_pods(
        int size,
        int recreated,
        string pause,
        bool expands,
        string otherChange,
        int restarts
    )
    {
        using var cluster = Start(size, pause);
        var day = cluster.Day;
        for (var index = 0; index < size; index++)
        {
            Edit(day, $"StatefulSet/orders-{index}", $"{Memory}, {Flag}");
            if (expands)
            {
                Expand(day, index);
            }

            if (index < recreated)
            {
                day.Kubernetes.Delete(Kinds.Pod, $"orders-{index}-0");
            }

            cluster.Pass(seconds: 15);
        }

        day.Restart();
        cluster.Pass(seconds: 5);
        var pods = ListPodUids(day);
        cluster.AfterEachSecond = () => Assert.DoesNotContain(day.Report!.Drifts, drift => drift.IsOpen);

        // Rejects the old limit in a pod template. The record stores the previous manifest as escaped text.
        day.Refused = "\"777Mi\"";

        var plan = Adopt(cluster, otherChange);

        Assert.DoesNotContain("777Mi", day.Transcript, StringComparison.Ordinal);
        Assert.Equal((restarts, restarts), (plan.Summary.Restart, pods.Except(ListPodUids(day)).Count()));
        day.Restart();
        cluster.Pass(seconds: 5);
        Assert.Null(day.Plan());
        Assert.Null(day.LastPlan!.Value.Facts.Live.Record!.Waiting);
    }

    [Fact]
    public void Manual_expansion_names_its_author_and_is_adopted_without_a_restart()
    {
        using var cluster = Start(1, "suspend: false");
        var pods = ListPodUids(cluster.Day);
        Expand(cluster.Day, 0);
        cluster.Pass(seconds: 40);
        Assert.Equal("kubectl-edit", Assert.Single(cluster.Day.Report!.Drifts, drift => drift.IsOpen).Fact.Actor?.Manager);

        Assert.Equal(0, Adopt(cluster, "{}").Summary.Restart);

        Assert.Equal(pods, ListPodUids(cluster.Day));
    }

    [Fact]
    public void Flags_with_separate_values_are_adopted_without_a_restart()
    {
        static string Prepend(string argument) =>
            $$"""{"op": "add", "path": "/spec/template/spec/containers/0/args/0", "value": "{{argument}}"}""";
        using var cluster = Start(1, "suspend: true");
        Edit(cluster.Day, "StatefulSet/orders-0", $"{Prepend("3000")}, {Prepend("--election-timeout")}");
        cluster.Day.Kubernetes.Delete(Kinds.Pod, "orders-0-0");
        cluster.Pass(seconds: 40);

        Assert.Contains("3000", DriftEntry.RenderLinesToKeep(cluster.Day.Report!.Drifts), StringComparison.Ordinal);
        Assert.Equal(0, Adopt(cluster, "{}").Summary.Restart);
    }

    [Fact]
    public void Suggested_compaction_has_the_values_that_follow_its_flags()
    {
        static string Append(string argument) =>
            $$"""{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "{{argument}}"}""";
        string[] arguments = ["--auto-compaction-mode=revision", "--auto-compaction-retention", "5000"];
        using var cluster = Start(1, "suspend: true");
        Edit(cluster.Day, "StatefulSet/orders-0", string.Join(", ", arguments.Select(Append)));
        cluster.Pass(seconds: 40);

        var lines = DriftEntry.RenderLinesToKeep(cluster.Day.Report!.Drifts);

        Assert.Contains("autoCompaction: {mode: revision, retention: \"5000\"}", lines, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Restart_in_report_mode_keeps_an_edited_image_only_if_it_has_the_same_version(bool isMirror)
    {
        using var cluster = Start(1, "mode: report");
        var day = cluster.Day;
        var before = day.Kubernetes.Pods.Single();
        var image = before.Spec.Containers[0].Image;
        var edited = isMirror ? $"mirror.example/{image}" : $"{image.Split(':')[0]}:v3.4.30";
        Edit(
            day,
            "StatefulSet/orders-0",
            $$"""{{Memory}}, {"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": "{{edited}}"}"""
        );
        cluster.Pass(seconds: 20);

        day.RequestPodRestart();
        cluster.Pass(seconds: 90);

        var after = day.Kubernetes.Pods.Single();
        Assert.NotEqual(before.Uid(), after.Uid());
        Assert.Equal(
            (isMirror ? edited : image, "2Gi"),
            (after.Spec.Containers[0].Image, $"{after.Spec.Containers[0].Resources.Limits["memory"]}")
        );
    }

    private static ClusterScenario Start(int size, string pause)
    {
        var cluster = new ClusterScenario("new");
        cluster.Day.Kubernetes.ReportsRevisions = true;
        cluster.Run(new($"{{size: {size}, backup: null, storage: {{size: 10Gi}}, resources: {{limits: {{memory: 777Mi}}}}}}"));
        cluster.Commit(new($"{{{pause}}}"));
        return cluster.Pass(seconds: 5);
    }

    private static PlanForecast Adopt(ClusterScenario cluster, string otherChange)
    {
        var day = cluster.Day;
        var spec = ManifestText.Parse(DriftEntry.RenderLinesToKeep(day.Report!.Drifts)!)["spec"]!.AsObject();
        ManifestPatch.Merge(spec, ScenarioScript.ParseFields(otherChange));
        spec["suspend"] = false;
        cluster.Run(new(spec.ToJsonString()));

        var (facts, plan) = day.LastPlan!.Value;
        Assert.DoesNotContain(facts.Live.Drifts, fact => fact.IsDrift);
        Assert.True(day.HasConverged && day.Broken is null, $"{day.Broken}\n{day.Transcript}");
        return plan;
    }

    private static void Expand(SimulatedScenario day, int index) =>
        Edit(
            day,
            $"PersistentVolumeClaim/data-orders-{index}-0",
            """{"op": "replace", "path": "/spec/resources/requests/storage", "value": "20Gi"}"""
        );

    private static void Edit(SimulatedScenario day, string target, string operations)
    {
        using var client = new SimulatedApi(day.Kubernetes.Store, day.Time, _ => { }, _ => { }).Connect();
        var objects = new RawObjects(client, SimulatedKubernetes.Namespace);
        var patch = new V1Patch($"[{operations}]", V1Patch.PatchType.JsonPatch);
        day.Happen($"{target} is edited", () => Assert.True(objects.PatchAsync(target, patch).IsCompletedSuccessfully));
    }

    private static List<string> ListPodUids(SimulatedScenario day) => [.. day.Kubernetes.Pods.Select(pod => pod.Uid())];
}
