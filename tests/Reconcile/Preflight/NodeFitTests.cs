namespace GitOpsOperator.Reconcile.Tests.Preflight;

public sealed class NodeFitTests
{
    private const string Required = "requiredDuringSchedulingIgnoredDuringExecution";

    private static readonly V1Node[] Nodes =
    [
        CreateNode("a", "zone: east, generation: '1'"),
        CreateNode("b", "zone: east", "{key: spot, effect: PreferNoSchedule}"),
        CreateNode("c", "zone: west", "{key: dedicated, value: db, effect: NoSchedule}"),
    ];

    [Theory]
    [InlineData("nodeSelector: {host: b}", null)]
    [InlineData("nodeSelector: {zone: north}", "no node matches")]
    [InlineData("nodeSelector: {zone: west}", "such as dedicated")]
    [InlineData("nodeSelector: {zone: west}, tolerations: [{key: dedicated, value: web}]", "such as dedicated")]
    [InlineData("nodeSelector: {zone: west}, tolerations: [{operator: Exists, effect: NoExecute}]", "such as dedicated")]
    [InlineData("nodeSelector: {zone: west}, tolerations: [{key: dedicated, value: db}]", null)]
    [InlineData("nodeSelector: {zone: west}, tolerations: [{operator: Exists}]", null)]
    public void Pod_needs_a_selected_node_whose_taints_it_tolerates(string spec, string? cause) => AssertWarning(1, spec, cause);

    [Theory]
    [InlineData("{matchExpressions: [{key: zone, operator: NotIn, values: [east, west]}]}", "no node matches")]
    [InlineData("{matchExpressions: [{key: generation, operator: Gt, values: ['1']}]}", "no node matches")]
    [InlineData("{matchExpressions: [{key: generation, operator: Lt, values: ['2']}]}", null)]
    [InlineData("{}", "no node matches")]
    [InlineData("{}, {matchFields: [{key: metadata.name, operator: In, values: [a]}]}", null)]
    public void Node_affinity_needs_one_matching_term(string terms, string? cause) =>
        AssertWarning(1, $$"""affinity: {nodeAffinity: { {{Required}}: {nodeSelectorTerms: [{{terms}}]} } }""", cause);

    [Theory]
    [InlineData(2, "topologyKey: host, labelSelector: {matchLabels: {app: db}}", null)]
    [InlineData(3, "topologyKey: host, labelSelector: {matchLabels: {app: db}}", "3 values of host, but the suitable nodes have 2")]
    [InlineData(2, "topologyKey: zone, labelSelector: {}, namespaceSelector: {}", "2 values of zone")]
    [InlineData(3, "topologyKey: host, labelSelector: {matchLabels: {app: web}}", null)]
    [InlineData(3, "topologyKey: host, labelSelector: {}, namespaces: [other]", null)]
    [InlineData(4, "topologyKey: host, labelSelector: {}, matchLabelKeys: [shard]", null)]
    [InlineData(3, "topologyKey: generation, labelSelector: {}", null)]
    public void Pods_that_repel_each_other_need_a_topology_domain_each(int count, string term, string? cause) =>
        AssertWarning(count, $$"""affinity: {podAntiAffinity: { {{Required}}: [{ {{term}} }] } }""", cause);

    [Theory]
    [InlineData(4, "memory: 2Gi", null)]
    [InlineData(3, "memory: 2049Mi", "memory for only 2 of 3 pods")]
    [InlineData(1, "memory: 5Gi", "memory for one pod")]
    [InlineData(1, "example.com/gpu: 1", "example.com/gpu for one pod")]
    [InlineData(1, "cpu: 0", null)]
    public void Requests_must_fit_the_allocatable_resources(int count, string requests, string? cause) =>
        AssertWarning(count, $$"""containers: [{resources: {requests: { {{requests}} } } }]""", cause);

    [Fact]
    public void Unknown_nodes_and_sizes_cause_no_warning()
    {
        V1Pod[] pods = [CreatePod(0, "containers: [{resources: {requests: {cpu: 64}}}]")];

        Assert.Null(NodeFit.FindWarning(pods, []));
        Assert.Null(NodeFit.FindWarning(pods, [new() { Metadata = new() { Name = "a" } }]));
    }

    private static void AssertWarning(int count, string spec, string? cause)
    {
        var warning = NodeFit.FindWarning([.. Enumerable.Range(0, count).Select(index => CreatePod(index, spec))], Nodes);

        Assert.Contains(cause ?? "no warning", warning ?? "no warning", StringComparison.Ordinal);
    }

    private static V1Pod CreatePod(int index, string spec) =>
        KubernetesYaml.Deserialize<V1Pod>(
            $$"""
            metadata: {name: db-{{index}}, namespace: shop, labels: {app: db, shard: '{{index % 2}}'} }
            spec: { {{spec}} }
            """
        );

    private static V1Node CreateNode(string name, string labels, string taints = "") =>
        KubernetesYaml.Deserialize<V1Node>(
            $$"""
            metadata: {name: {{name}}, labels: {host: {{name}}, {{labels}} } }
            spec: {taints: [{{taints}}]}
            status: {allocatable: {cpu: 2, memory: 4Gi} }
            """
        );
}
