using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.References;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>
/// Reads the StatefulSet that prometheus-operator created from the same manifest. This operator must not change the StatefulSet while
/// prometheus-operator manages it. The Alertmanager resource in the Kubernetes cluster shows whether prometheus-operator is still managing
/// the StatefulSet.
/// </summary>
public sealed class UpstreamSet(IKubernetes client)
{
    private static readonly OtherOperator Upstream = new(
        "prometheus-operator",
        "monitoring.coreos.com",
        "v1",
        "Alertmanager",
        "alertmanagers",
        Mark: "prometheus-operator-input-hash"
    );

    /// <summary>Returns the reason why the StatefulSet cannot be taken over yet, or null if the operator can proceed.</summary>
    public static Blocker? Blocks(AlertmanagerLive live) =>
        Upstream.Blocks(live.OtherOperator, live.Cluster.Namespace, live.Cluster.Name, new AlertmanagerNames(live.Cluster).Set);

    public static bool Made(IKubernetesObject<V1ObjectMeta>? item) => item is not null && Upstream.Made(item.Metadata);

    /// <summary>Reads the StatefulSet and its pods. Returns null if the StatefulSet no longer exists.</summary>
    public Task<OperatedSet?> ReadAsync(AlertmanagerNames names, CancellationToken cancellationToken) =>
        Upstream.ReadAsync(client, names.Cluster.Namespace, names.Set, names.Cluster.Name, cancellationToken);
}
