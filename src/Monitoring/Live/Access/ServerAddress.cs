namespace GitOpsOperator.Monitoring.Live.Access;

/// <param name="Root">The base URL including the route prefix, such as <c>http://10.1.2.3:9090/</c>.</param>
/// <param name="CertificateFile">The path of the server's certificate in its container, or null if the server does not use TLS.</param>
public sealed record ServerAddress(Uri Root, string? CertificateFile)
{
    /// <summary>The pod at this address, or null if the address does not belong to a pod.</summary>
    public ObjectKey? Pod { get; init; }

    /// <summary>The service mesh that intercepts connections to the pod, or null if no mesh was detected.</summary>
    public ServiceMesh? Mesh { get; init; }

    public ServerTrust Trust { get; init; } = ServerTrust.Any;

    /// <summary>
    /// A description of the Secret or ConfigMap entry that contains the server's certificate. Set only if the entry cannot be read. In that
    /// case, the operator trusts no certificate and does not query the server.
    /// </summary>
    public string? UnreadCertificate { get; init; }
}
