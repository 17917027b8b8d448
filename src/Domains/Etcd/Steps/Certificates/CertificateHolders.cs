namespace GitOpsOperator.Domains.Etcd.Steps.Certificates;

internal static class CertificateHolders
{
    public static string GetSecretName(this CertificateHolder holder, EtcdNames names) => names.GetSecretName(holder);

    public static LeafRequest CreateRequest(this CertificateHolder holder, EtcdTarget desired) =>
        EtcdRendering.CreateCertificateRequest(desired, holder);
}
