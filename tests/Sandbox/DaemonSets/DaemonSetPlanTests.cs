using GitOpsOperator.Sandbox.Controllers.DaemonSets;

namespace GitOpsOperator.Sandbox.Tests.DaemonSets;

public sealed class DaemonSetPlanTests
{
    [Theory]
    [InlineData("", "RollingUpdate", "a b", "")]
    [InlineData("a-new-ready b-new-ready", "RollingUpdate", "", "")]
    [InlineData("a-new-ready b-new-ending", "RollingUpdate", "", "")]
    [InlineData("a-new-failed b-new-ready", "RollingUpdate", "", "a-new-failed")]
    [InlineData("a-new-ready b-new-ready c-new-ready", "RollingUpdate", "", "c-new-ready")]
    [InlineData("a-old-ready b-old-ready", "RollingUpdate", "", "a-old-ready")]
    [InlineData("a-old-ready b-new-unready", "RollingUpdate", "", "")]
    [InlineData("a-old-ready b-old-ready", "OnDelete", "", "")]
    public void Each_matching_node_gets_one_pod_and_pods_are_replaced_one_at_a_time(
        string pods,
        string strategy,
        string create,
        string delete
    )
    {
        var set = new V1DaemonSet
        {
            Metadata = new() { Name = "edge", Uid = "1" },
            Spec = new()
            {
                UpdateStrategy = new() { Type = strategy },
                Template = new() { Spec = new() { NodeSelector = new Dictionary<string, string> { ["role"] = "worker" } } },
            },
        };
        V1Node[] nodes = [Node("a", "worker", isCordoned: true), Node("b", "worker"), Node("c", "control")];
        var owned = pods.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pod => Pod(pod.Split('-'))).ToList();

        var actions = DaemonSetPlan.Next(set, nodes, owned, "new");

        Assert.Equal(create, string.Join(' ', actions.Create));
        Assert.Equal(delete, string.Join(' ', actions.Delete.Select(pod => pod.Metadata.Name)));
        Assert.Equal("b", DaemonSetPlan.GetNode(DaemonSetPlan.Render(set, "b", "new")));
    }

    [Fact]
    public void Unreachable_node_keeps_its_pod_but_gets_no_new_one()
    {
        var set = new V1DaemonSet
        {
            Metadata = new() { Name = "edge", Uid = "1" },
            Spec = new() { Template = new() { Spec = new() } },
        };
        var unresponsive = Node("a", "worker");
        unresponsive.Spec.Taints =
        [
            new() { Key = "node.kubernetes.io/unreachable", Effect = "NoSchedule" },
            new() { Key = "node.kubernetes.io/unreachable", Effect = "NoExecute" },
        ];

        Assert.Empty(DaemonSetPlan.Next(set, [unresponsive], [Pod(["a", "new", "unready"])], "new").Delete);
        Assert.Empty(DaemonSetPlan.Next(set, [unresponsive], [], "new").Create);
    }

    private static V1Node Node(string name, string role, bool isCordoned = false) =>
        new()
        {
            Metadata = new()
            {
                Name = name,
                Labels = new Dictionary<string, string> { ["role"] = role },
            },
            Spec = new() { Unschedulable = isCordoned },
        };

    private static V1Pod Pod(string[] description) =>
        new()
        {
            Metadata = new()
            {
                Name = string.Join('-', description),
                Labels = new Dictionary<string, string> { [TemplateRevision.Label] = description[1] },
                DeletionTimestamp = description[2] == "ending" ? DateTime.UnixEpoch : null,
            },
            Spec = new() { NodeName = description[0] },
            Status = new()
            {
                Phase = description[2] == "failed" ? "Failed" : "Running",
                Conditions = [new() { Type = "Ready", Status = description[2] == "ready" ? "True" : "False" }],
            },
        };
}
