namespace GitOpsOperator.Domains.Etcd;

/// <summary>The etcd section of the operator's configuration.</summary>
public sealed class EtcdManagement
{
    /// <summary>
    /// Whether manifests may set <c>spec.tls</c>. Keys and certificates are stored in Secrets, so this option requires the permissions in
    /// deploy/etcd-tls.
    /// </summary>
    public bool Tls { get; set; }

    /// <summary>
    /// Whether each cluster gets a NetworkPolicy that restricts the peer port to the cluster's members. This option requires permission to
    /// write NetworkPolicies, which the manifests in deploy/ grant.
    /// </summary>
    public bool NetworkPolicies { get; set; }

    /// <summary>
    /// The operator image for the pods that verify, upload and download snapshots. Null selects the image of the operator's own pod.
    /// </summary>
    public string? Image { get; set; }
}
