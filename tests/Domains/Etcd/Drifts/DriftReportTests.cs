using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Domains.Etcd.Tests.Drifts;

/// <summary>Checks the drift report of the real reconcile loop in the simulation.</summary>
[Tier(Tier.Long)]
public sealed class DriftReportTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Members_that_are_scaled_to_zero_stay_reported_and_return_without_quorum(int scaledCount)
    {
        using var cluster = new ClusterScenario("converged");
        var day = cluster.Day;
        day.IsPredictable = false;
        cluster.Run(new("{suspend: true}"));
        var scaled = Enumerable.Range(0, scaledCount).Select(day.Names.GetMemberName).ToArray();
        foreach (var member in scaled)
        {
            day.Happen($"{member} is scaled to zero", () =>
                day.Edit(Kinds.StatefulSet, member, ScenarioScript.ParseFields("{spec: {replicas: 0}}"))
            );
            cluster.Pass(seconds: 40);
        }

        var openEdits = day.Report!.Drifts.Where(entry => entry is { IsOpen: true, Fact.Path: "spec.replicas" });
        Assert.Equal(scaled.Select(member => $"StatefulSet/{member}"), openEdits.Select(entry => entry.Fact.Target));
        Assert.Contains(day.Report.Drifts, entry => entry.Fact is { IsNotChecked: true, Location: "etcd/members" });

        cluster.Commit(new("{suspend: false}"));
        day.NotePlan();
        var plan = day.LastPlan!.Value.Plan;
        cluster.AfterEachSecond = () => Assert.True(day.Report.Blocker?.Rule != "quorum-lost", day.Transcript);
        cluster.Pass(seconds: 120);

        Assert.True(day.HasConverged && day.Broken is null, day.Broken ?? day.Transcript);
        Assert.True(day.Report.Members.Select(member => member.Name).SequenceEqual(["orders-0", "orders-1", "orders-2"]), day.Transcript);
        Assert.Equal(0, day.Report.CountDrift());
        Assert.True(plan.Verdict == PlanVerdict.Changes, PlanText.Render(plan));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void Missing_voter_label_is_drift_unless_the_template_has_just_gained_it(bool isBeingLabeled, bool restartsOperator)
    {
        using var cluster = new ClusterScenario("converged");
        var day = cluster.Day;
        day.IsPredictable = false;
        cluster.Run(new("{suspend: true}"));
        day.Edit(Kinds.Pod, "orders-0-0", CreateLabelPatch(null));
        foreach (var role in new[] { isBeingLabeled ? null : "voter", "voter" })
        {
            day.Edit(Kinds.StatefulSet, "orders-0", new() { ["spec"] = new JsonObject { ["template"] = CreateLabelPatch(role) } });
            cluster.Pass(seconds: 40);
        }

        if (restartsOperator)
        {
            day.Restart();
            cluster.Pass(seconds: 40);
        }

        Assert.Equal(!isBeingLabeled, day.Report!.Drifts.Any(entry => entry is { IsOpen: true, Fact.Target: "Pod/orders-0-0" }));
        Assert.Equal(isBeingLabeled, day.Report.Drifts.Any(entry => entry.Fact is { IsNotChecked: true, Target: "Pod/orders-0-0" }));

        static JsonObject CreateLabelPatch(string? role) =>
            new() { ["metadata"] = new JsonObject { ["labels"] = new JsonObject { ["gitops-operator.dev/role"] = role } } };
    }

    [Fact]
    public void Member_whose_PVC_is_being_restored_is_not_scaled_up_without_quorum()
    {
        using var cluster = new ClusterScenario("converged");
        var day = cluster.Day;
        day.IsPredictable = false;
        cluster.Run(new("{suspend: true}"));
        foreach (var index in (int[])[0, 1])
        {
            day.Edit(Kinds.StatefulSet, day.Names.GetMemberName(index), ScenarioScript.ParseFields("{spec: {replicas: 0}}"));
            day.Kubernetes.DeleteClaim(index, isForced: false);
        }

        cluster.Pass(seconds: 40).Commit(new("{suspend: false}"));
        cluster.Pass(seconds: 40);

        Assert.Equal(2, day.Report!.Drifts.Count(entry => entry is { IsOpen: true, Fact.Path: "spec.replicas" }));
        Assert.Null(day.Kubernetes.FindVolume(0));
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("converged", "{hibernate: true}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("converged", "{restore: {file: snapshot-1.db}}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("converged", "{version: 3.5.33}")]
    [InlineData("hibernated", "{hibernate: false}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("secured", "{size: 3}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("secured", "{auth: {users: [{name: shop, roles: [root]}]}}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("converged", "{storage: {storageClassName: fast}}", Traits = [Tier.Trait, Tier.Long])]
    public void Change_from_Git_is_not_reported_as_drift(string state, string change)
    {
        using var cluster = new ClusterScenario(state);

        cluster.AfterEachSecond = () => Assert.Equal("", string.Join('\n', cluster.Day.Report!.Drifts.Where(entry => entry.Fact.IsDrift)));

        cluster.Run(new(change));

        Assert.True(cluster.Day.HasConverged, cluster.Day.Transcript);
        Assert.Equal(0, cluster.Day.Report!.CountDrift());
    }

    [Theory]
    [InlineData("{persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}", "{hibernate: true}")]
    [InlineData("{persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}", "{restore: {file: snapshot-1.db}}")]
    [InlineData(
        "{template: {spec: {containers: [{name: etcd, env: [{name: ETCD_FORCE_NEW_CLUSTER, value: 'true'}]}]}}}",
        "{version: 3.5.33}"
    )]
    public void Step_waits_until_a_destructive_addition_is_removed(string addition, string change)
    {
        using var cluster = new ClusterScenario("new");
        var day = cluster.Day;
        using var client = new SimulatedApi(day.Kubernetes.Store, day.Time, _ => { }, _ => { }).Connect();
        var objects = new RawObjects(client, SimulatedKubernetes.Namespace);
        cluster.Run(new("{}"));
        var patch = new V1Patch(ScenarioScript.ParseFields($"{{spec: {addition}}}").ToJsonString(), V1Patch.PatchType.StrategicMergePatch);
        day.Happen("a setting is added", () => Assert.True(objects.PatchAsync("StatefulSet/orders-0", patch).IsCompletedSuccessfully));

        cluster.Pass(seconds: 2).Run(new(change));

        Assert.True(day.Report is { Blocker.Rule: "destructive-setting", Outage: null }, day.Transcript);
        var entry = Assert.Single(day.Report.Drifts, entry => entry.IsOpen);
        day.Happen("it is removed", () => Assert.True(objects.FollowAdviceAsync(entry.Fact.Target, entry.Action).IsCompletedSuccessfully));
        cluster.Pass(seconds: 60);
        Assert.True(day.HasConverged && day.Broken is null, day.Broken ?? day.Transcript);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Trait, Tier.Long])]
    public void Edited_pod_is_restarted_unless_it_predates_the_operator_process(bool restartsOperator)
    {
        using var cluster = new ClusterScenario("new");
        var day = cluster.Day;
        (day.IsPredictable, day.Kubernetes.ReportsRevisions) = (false, true);
        cluster.Run(new("{}"));
        cluster.Run(new("{suspend: true}"));
        SetGracePeriod(1);
        day.Kubernetes.Delete(Kinds.Pod, "orders-0-0");
        cluster.Pass(seconds: 15);
        SetGracePeriod(30);
        if (restartsOperator)
        {
            day.Restart();
        }

        cluster.Pass(seconds: 2).Run(new("{suspend: false}"));

        Assert.Equal(restartsOperator ? 1 : 30, day.Kubernetes.Pods.Single().Spec.TerminationGracePeriodSeconds);
        Assert.Equal(restartsOperator ? 1 : 0, day.Report!.CountDrift());

        void SetGracePeriod(int seconds) =>
            day.Edit(
                Kinds.StatefulSet,
                "orders-0",
                ScenarioScript.ParseFields($"spec: {{template: {{spec: {{terminationGracePeriodSeconds: {seconds}}}}}}}")
            );
    }

    [Fact]
    public void Deleted_pod_is_an_event_and_not_drift()
    {
        using var cluster = new ClusterScenario("converged");
        var day = cluster.Day;
        day.IsPredictable = false;
        cluster.AfterEachSecond = () => Assert.DoesNotContain(day.Report!.Drifts, entry => entry.Fact.IsDrift);
        cluster.Run(new("{resources: {requests: {cpu: 200m}}}"));
        Assert.DoesNotContain(day.Report!.History, entry => entry.Reason == "PodDeleted");

        day.Kubernetes.Delete(Kinds.Pod, "orders-1-0");
        cluster.Pass(seconds: 40);

        var deletion = Assert.Single(day.Report.History, entry => entry.Reason == "PodDeleted");
        Assert.Contains("orders-1-0", deletion.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Surplus_PVC_is_reported_and_kept()
    {
        using var cluster = new ClusterScenario("new");
        cluster.Run(new("{}"));
        var (store, claims) = (cluster.Day.Kubernetes.Store, Kinds.Find("", "v1", "persistentvolumeclaims")!);
        var surplus = store.Get(claims, SimulatedKubernetes.Namespace, "data-orders-0-0")!.ToNode();
        (surplus["metadata"]!["name"], surplus["metadata"]!["uid"]) = ("data-orders-0-1", "surplus");

        store.Put(claims, surplus);
        cluster.Pass(seconds: 40);

        Assert.Equal("PersistentVolumeClaim/data-orders-0-1", Assert.Single(cluster.Day.Report!.Drifts, entry => entry.IsOpen).Fact.Target);
    }
}
