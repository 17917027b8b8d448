using GitOpsOperator.Sandbox.Watches;

namespace GitOpsOperator.Sandbox.Tests.StatefulSets;

public sealed class StatefulSetPlanTests
{
    [Fact]
    public void OrderedReady_creates_a_pod_only_after_the_previous_one_is_ready()
    {
        var set = Set(3);
        Assert.Equal([0], Next(set).Create);
        Assert.Empty(Next(set, Pod(set, 0, ready: false)).Create);
        Assert.Equal([1], Next(set, Pod(set, 0)).Create);
    }

    [Fact]
    public void Parallel_creates_all_missing_pods_at_once()
    {
        var set = Set(3, parallel: true);
        Assert.Equal([0, 2], Next(set, Pod(set, 1, ready: false)).Create);
    }

    [Fact]
    public void Scale_down_deletes_one_pod_at_a_time_from_the_highest_ordinal()
    {
        var set = Set(1);
        V1Pod[] pods = [Pod(set, 0), Pod(set, 1), Pod(set, 2)];
        Assert.Equal(["orders-2"], Next(set, pods).Delete.Select(pod => pod.Metadata.Name));

        pods[2].Metadata.DeletionTimestamp = DateTime.UnixEpoch;
        Assert.Empty(Next(set, pods).Delete);
    }

    [Fact]
    public void Scale_to_zero_deletes_the_last_pod()
    {
        var set = Set(0);
        Assert.Equal(["orders-0"], Next(set, Pod(set, 0)).Delete.Select(pod => pod.Metadata.Name));
    }

    [Fact]
    public void OnDelete_keeps_pods_with_an_old_template()
    {
        var set = Set(1);
        Assert.Empty(Next(set, Pod(set, 0, revision: "old")).Delete);
    }

    [Fact]
    public void RollingUpdate_starts_at_the_highest_ordinal_and_waits_for_readiness()
    {
        var set = Set(2);
        set.Spec.UpdateStrategy = new() { Type = "RollingUpdate" };
        Assert.Equal(
            ["orders-1"],
            Next(set, Pod(set, 0, revision: "old"), Pod(set, 1, revision: "old")).Delete.Select(pod => pod.Metadata.Name)
        );
        Assert.Empty(Next(set, Pod(set, 0, revision: "old"), Pod(set, 1, ready: false)).Delete);
    }

    [Fact]
    public void Foreign_pod_with_a_matching_name_is_neither_adopted_nor_deleted()
    {
        var set = Set(1);
        var foreign = Pod(set, 0);
        foreign.Metadata.OwnerReferences = null;

        var actions = Next(set, foreign);

        Assert.Empty(actions.Create);
        Assert.Empty(actions.Delete);
        Assert.Equal(["orders-0"], actions.Foreign);
    }

    [Fact]
    public void Pod_gets_the_name_labels_and_PVC_of_its_ordinal()
    {
        var set = Set(1);
        set.Spec.VolumeClaimTemplates =
        [
            new()
            {
                Metadata = new() { Name = "data" },
                Spec = new(),
            },
        ];

        var pod = SetPod.Render(set, 4, "hash");

        Assert.Equal("orders-4", pod.Metadata.Name);
        Assert.Equal(("orders-4", "orders-peers"), (pod.Spec.Hostname, pod.Spec.Subdomain));
        Assert.Equal("orders-4", pod.Metadata.Labels["statefulset.kubernetes.io/pod-name"]);
        Assert.Equal("4", pod.Metadata.Labels["apps.kubernetes.io/pod-index"]);
        Assert.Equal("data-orders-4", Assert.Single(pod.Spec.Volumes).PersistentVolumeClaim.ClaimName);
        Assert.True(ControllerPods.IsOwnedBy(pod.Metadata, set.Metadata));
    }

    private static SetActions Next(V1StatefulSet set, params V1Pod[] pods) => StatefulSetPlan.Next(set, pods, "hash");

    private static V1StatefulSet Set(int replicas, bool parallel = false) =>
        new()
        {
            Metadata = new()
            {
                Name = "orders",
                NamespaceProperty = "default",
                Uid = "uid-1",
            },
            Spec = new()
            {
                Replicas = replicas,
                ServiceName = "orders-peers",
                PodManagementPolicy = parallel ? "Parallel" : "OrderedReady",
                UpdateStrategy = new() { Type = "OnDelete" },
                Template = new()
                {
                    Metadata = new() { Labels = new Dictionary<string, string> { ["app"] = "orders" } },
                    Spec = new() { Containers = [] },
                },
            },
        };

    private static V1Pod Pod(V1StatefulSet set, int ordinal, bool ready = true, string revision = "hash")
    {
        var pod = SetPod.Render(set, ordinal, revision);
        pod.Status = new() { Phase = "Running", Conditions = [new() { Type = "Ready", Status = ready ? "True" : "False" }] };
        return pod;
    }
}
