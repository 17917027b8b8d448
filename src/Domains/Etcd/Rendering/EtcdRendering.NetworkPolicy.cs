using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Kubernetes;
using k8s;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    /// <summary>
    /// Renders the NetworkPolicy. The peer port normally accepts connections only from members. During an import, the peer port is open to
    /// all, because the imported members lack the cluster's labels. The client port accepts the clients that the manifest lists, or all
    /// clients by default. The metrics port is always open for kubelets and Prometheus.
    /// </summary>
    public static V1NetworkPolicy NetworkPolicy(EtcdTarget desired) => WithHash(BareNetworkPolicy(desired));

    public static string NetworkPolicyHash(EtcdTarget desired) => HashOf(BareNetworkPolicy(desired));

    private static V1NetworkPolicy BareNetworkPolicy(EtcdTarget desired)
    {
        // The cluster label selects both the members and the snapshot pod.
        var own = Pods(new() { [ObjectLabels.Cluster] = desired.Cluster.Name });
        var ofOperator = Pods(new() { [ObjectLabels.Application] = ObjectLabels.FieldManager });
        ofOperator.NamespaceSelector = new();
        if (desired.OperatorNamespace is { Length: > 0 } its)
        {
            ofOperator.NamespaceSelector.MatchLabels = new Dictionary<string, string> { [NamespaceLabels.Name] = its };
        }

        return new()
        {
            ApiVersion = "networking.k8s.io/v1",
            Kind = "NetworkPolicy",
            Metadata = Metadata(desired, new EtcdNames(desired.Cluster).NetworkPolicy, ClusterLabels(desired)),
            Spec = new V1NetworkPolicySpec
            {
                PodSelector = new V1LabelSelector { MatchLabels = ClusterSelector(desired) },
                PolicyTypes = ["Ingress"],
                Ingress =
                [
                    Allow(EtcdNames.PeerPort, desired.HasForeignPeers ? null : [own]),
                    Allow(
                        EtcdNames.ClientPort,
                        desired.Spec.Clients is { } clients ? [own, ofOperator, .. SnapshotPeers(desired), .. Peers(clients)] : null
                    ),
                    Allow(EtcdNames.MetricsPort, from: null),
                ],
            },
        };
    }

    /// <summary>Selects the snapshot pod by its name if the pod may lack the cluster label (see <see cref="SchedulableLabels"/>).</summary>
    private static V1NetworkPolicyPeer[] SnapshotPeers(EtcdTarget desired) =>
        MayOmitClusterLabel(desired) ? [Pods(new() { [ObjectLabels.Member] = new EtcdNames(desired.Cluster).SnapshotPod })] : [];

    private static V1NetworkPolicyPeer[] Peers(string clients) => KubernetesJson.Deserialize<V1NetworkPolicyPeer[]>(clients);

    private static V1NetworkPolicyPeer Pods(Dictionary<string, string> labels) =>
        new() { PodSelector = new V1LabelSelector { MatchLabels = labels } };

    /// <param name="from">The allowed sources, or null to allow all sources.</param>
    private static V1NetworkPolicyIngressRule Allow(int port, V1NetworkPolicyPeer[]? from) =>
        new() { Ports = [new V1NetworkPolicyPort { Port = port, Protocol = "TCP" }], FromProperty = from };
}
