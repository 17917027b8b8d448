using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

public sealed class NodeSetTests
{
    /// <summary>As that of a node exporter, which nearly every cluster has.</summary>
    [Fact]
    public void DaemonSet_with_only_metadata_can_be_converted()
    {
        var set = NodeSet.AsStatefulSet(new V1DaemonSet { Metadata = new() { Name = "node-exporter" } });

        Assert.Equal("node-exporter", set.Metadata.Name);
        Assert.Null(set.Spec);
    }

    /// <summary>Pods have no owner between the set of prometheus-operator and ours, and names of both kinds may end with digits.</summary>
    [Fact]
    public void Orphaned_DaemonSet_pod_is_distinguished_from_a_StatefulSet_pod()
    {
        var labels = new Dictionary<string, string> { ["statefulset.kubernetes.io/pod-name"] = "prom-agent-edge-0" };

        Assert.True(NodeSet.Has(new() { Metadata = new() { Name = "prom-agent-edge-24567" } }));
        Assert.False(
            NodeSet.Has(
                new()
                {
                    Metadata = new() { Name = "prom-agent-edge-0", Labels = labels },
                }
            )
        );
    }
}
