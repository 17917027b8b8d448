namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

public sealed class NodeSetTests
{
    /// <summary>Nearly every cluster has an unrelated DaemonSet, such as the node exporter, of which only the metadata is cached.</summary>
    [Fact]
    public void DaemonSet_with_only_metadata_can_be_converted()
    {
        var set = NodeSet.AsStatefulSet(new V1DaemonSet { Metadata = new() { Name = "node-exporter" } });

        Assert.Equal("node-exporter", set.Metadata.Name);
        Assert.Null(set.Spec);
    }

    /// <summary>
    /// During a takeover from prometheus-operator, pods temporarily have no owner. The names of both kinds of pod can end with digits.
    /// </summary>
    [Fact]
    public void Orphaned_DaemonSet_pod_is_distinguished_from_a_StatefulSet_pod()
    {
        var labels = new Dictionary<string, string> { ["statefulset.kubernetes.io/pod-name"] = "prom-agent-edge-0" };

        Assert.True(NodeSet.IsDaemonSetPod(new() { Metadata = new() { Name = "prom-agent-edge-24567" } }));
        Assert.False(
            NodeSet.IsDaemonSetPod(
                new()
                {
                    Metadata = new() { Name = "prom-agent-edge-0", Labels = labels },
                }
            )
        );
    }
}
