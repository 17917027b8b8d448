namespace GitOpsOperator.Domains.Etcd.Steps.Model;

public sealed partial record EtcdModel
{
    internal static CertificatesLive? SimulateTlsChange(CertificatesLive? certificates, EtcdTls? previousTls, EtcdTls? newTls) =>
        CertificateModel.SimulateTlsChange(certificates, previousTls, newTls);
}
