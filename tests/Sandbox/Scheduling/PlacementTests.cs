using GitOpsOperator.Sandbox.Controllers.Scheduling;

namespace GitOpsOperator.Sandbox.Tests.Scheduling;

public sealed class PlacementTests
{
    private const string Host = "kubernetes.io/hostname";

    [Fact]
    public void Pod_is_scheduled_on_the_node_with_the_fewest_pods() => Assert.Equal(["n1", "n2", "n3", "n1"], SchedulePods(4, () => Pod()));

    [Fact]
    public void Preferred_anti_affinity_spreads_members_despite_uneven_node_load()
    {
        var others = Enumerable.Range(0, 5).Select(_ => new PlacedPod(Pod(app: "other"), Node("n2"))).ToList();

        Assert.Equal(["n1", "n3", "n2", "n1", "n3"], SchedulePods(5, () => CreateAntiAffinityPod(required: false), others));
    }

    [Fact]
    public void Required_anti_affinity_leaves_a_pod_pending_without_a_free_node()
    {
        var placed = new List<PlacedPod>();
        Assert.Equal(["n1", "n2", "n3"], SchedulePods(3, () => CreateAntiAffinityPod(required: true), placed));

        Assert.Equal(
            "0/3 nodes are available: 3 node(s) didn't match pod anti-affinity rules.",
            Of(CreateAntiAffinityPod(required: true), placed).Reason
        );
        Assert.Equal("0/3 nodes are available: 3 node(s) didn't satisfy existing pods anti-affinity rules.", Of(Pod(), placed).Reason);
        Assert.NotNull(Of(Pod(app: "other"), placed).Node);
    }

    [Fact]
    public void Pod_affinity_colocates_pods_and_lets_the_first_pod_run_anywhere()
    {
        var pod = Pod();
        pod.Spec.Affinity = new() { PodAffinity = new() { RequiredDuringSchedulingIgnoredDuringExecution = [Term("etcd")] } };
        Assert.Equal("n1", Of(pod, []).Node);
        Assert.Equal("n3", Of(pod, [new(Pod(), Node("n3"))]).Node);

        pod.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution = [Term("absent")];
        Assert.Equal("0/3 nodes are available: 3 node(s) didn't match pod affinity rules.", Of(pod, []).Reason);
    }

    [Fact]
    public void Required_topology_spread_constraint_is_enforced()
    {
        var pod = Pod();
        pod.Spec.NodeSelector = new Dictionary<string, string> { [Host] = "n1" };
        pod.Spec.TopologySpreadConstraints =
        [
            new()
            {
                MaxSkew = 1,
                TopologyKey = Host,
                WhenUnsatisfiable = "DoNotSchedule",
                LabelSelector = new() { MatchLabels = new Dictionary<string, string> { ["app"] = "etcd" } },
            },
        ];
        List<PlacedPod> two = [new(Pod(), Node("n1")), new(Pod(), Node("n1"))];
        Assert.Equal("n1", Of(pod, two).Node);

        pod.Spec.NodeSelector = null;
        Assert.Equal("n2", Of(pod, two).Node);
        pod.Spec.TopologySpreadConstraints[0].TopologyKey = "topology.kubernetes.io/zone";
        Assert.Equal("0/3 nodes are available: 3 node(s) didn't match pod topology spread constraints.", Of(pod, two).Reason);
    }

    [Theory]
    [InlineData("""{"nodeSelector":{"kubernetes.io/hostname":"n2"}}""", "n2", null)]
    [InlineData("""{"nodeSelector":{"disk":"ssd"}}""", null, "3 node(s) didn't match Pod's node affinity/selector")]
    [InlineData(
        """{"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":["""
            + """{"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"NotIn","values":["n1","n2"]}]}]}}}}""",
        "n3",
        null
    )]
    [InlineData(
        """{"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchFields":["""
            + """{"key":"metadata.name","operator":"In","values":["n2"]}]}]}}}}""",
        "n2",
        null
    )]
    [InlineData(
        """{"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":["""
            + """{"matchExpressions":[{"key":"rank","operator":"Gt","values":["2"]}]}]}}}}""",
        "n3",
        null
    )]
    [InlineData(
        """{"affinity":{"nodeAffinity":{"preferredDuringSchedulingIgnoredDuringExecution":[{"weight":1,"preference":"""
            + """{"matchExpressions":[{"key":"rank","operator":"Exists"},{"key":"rank","operator":"Lt","values":["3"]},"""
            + """{"key":"kubernetes.io/hostname","operator":"In","values":["n2","n3"]}]}}]}}}""",
        "n2",
        null
    )]
    public void Node_requirements_of_a_pod_are_enforced(string spec, string? node, string? reason)
    {
        var pod = Pod();
        pod.Spec = KubernetesJson.Deserialize<V1PodSpec>(spec);

        Assert.Equal(new Placement(node, reason is null ? null : $"0/3 nodes are available: {reason}."), Of(pod, []));
    }

    [Fact]
    public void Cordoned_or_tainted_nodes_accept_only_pods_with_a_toleration()
    {
        var nodes = Nodes();
        nodes[0].Spec = new() { Unschedulable = true };
        nodes[1].Spec = new() { Taints = [new() { Key = "node.kubernetes.io/unreachable", Effect = "NoSchedule" }] };
        nodes[2].Spec = new()
        {
            Taints =
            [
                new()
                {
                    Key = "for",
                    Value = "etcd",
                    Effect = "NoExecute",
                },
            ],
        };
        var pod = Pod();
        Assert.Equal(
            "0/3 nodes are available: 1 node(s) had untolerated taint {for: etcd}, 1 node(s) had untolerated taint "
                + "{node.kubernetes.io/unreachable: }, 1 node(s) were unschedulable.",
            Placement.Of(pod, nodes, [], _ => null).Reason
        );

        pod.Spec.Tolerations =
        [
            new()
            {
                Key = "for",
                OperatorProperty = "Equal",
                Value = "etcd",
            },
        ];
        Assert.Equal("n3", Placement.Of(pod, nodes, [], _ => null).Node);
        pod.Spec.Tolerations = [new() { OperatorProperty = "Exists", Key = "node.kubernetes.io/unreachable" }];
        Assert.Equal("n2", Placement.Of(pod, nodes, [], _ => null).Node);
        pod.Spec.Tolerations = [new() { OperatorProperty = "Exists", Key = "node.kubernetes.io/unschedulable" }];
        Assert.Equal("n1", Placement.Of(pod, nodes, [], _ => null).Node);
    }

    [Fact]
    public void Pod_is_scheduled_on_the_node_of_its_volume_or_stays_pending()
    {
        var pod = Pod();
        pod.Spec.Volumes =
        [
            new()
            {
                Name = "data",
                PersistentVolumeClaim = new() { ClaimName = "data-0" },
            },
        ];
        V1PersistentVolumeClaim? At(string? node) =>
            new()
            {
                Metadata = new()
                {
                    Name = "data-0",
                    Annotations = node is null ? null : new Dictionary<string, string> { [Placement.SelectedNode] = node },
                },
            };
        Assert.Equal("n1", Placement.Of(pod, Nodes(), [], _ => At(null)).Node);
        Assert.Equal("n2", Placement.Of(pod, Nodes(), [], _ => At("n2")).Node);
        Assert.Equal("persistentvolumeclaim \"data-0\" not found", Placement.Of(pod, Nodes(), [], _ => null).Reason);

        var nodes = Nodes();
        nodes[1].Spec = new() { Unschedulable = true };
        Assert.Equal(
            "0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict.",
            Placement.Of(pod, nodes, [], _ => At("n2")).Reason
        );
    }

    private static Placement Of(V1Pod pod, IReadOnlyCollection<PlacedPod> placed) => Placement.Of(pod, Nodes(), placed, _ => null);

    /// <summary>Schedules pods one at a time, taking the previously scheduled pods into account.</summary>
    private static List<string?> SchedulePods(int count, Func<V1Pod> make, List<PlacedPod>? placed = null)
    {
        placed ??= [];
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ =>
                {
                    var pod = make();
                    var node = Of(pod, placed).Node;
                    placed.Add(new(pod, Node(node!)));
                    return node;
                }),
        ];
    }

    private static List<V1Node> Nodes() => [Node("n1"), Node("n2"), Node("n3")];

    private static V1Node Node(string name) =>
        new()
        {
            Metadata = new()
            {
                Name = name,
                Labels = new Dictionary<string, string> { [Host] = name, ["rank"] = name[1..] },
            },
        };

    private static V1Pod CreateAntiAffinityPod(bool required)
    {
        var pod = Pod();
        pod.Spec.Affinity = new()
        {
            PodAntiAffinity = required
                ? new() { RequiredDuringSchedulingIgnoredDuringExecution = [Term("etcd")] }
                : new() { PreferredDuringSchedulingIgnoredDuringExecution = [new() { Weight = 100, PodAffinityTerm = Term("etcd") }] },
        };
        return pod;
    }

    private static V1PodAffinityTerm Term(string app) =>
        new()
        {
            TopologyKey = Host,
            LabelSelector = new() { MatchLabels = new Dictionary<string, string> { ["app"] = app } },
        };

    private static V1Pod Pod(string app = "etcd") =>
        new()
        {
            Metadata = new()
            {
                Name = "p",
                NamespaceProperty = "default",
                Labels = new Dictionary<string, string> { ["app"] = app },
            },
            Spec = new(),
        };
}
