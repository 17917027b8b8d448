namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record DeleteCertificate(CertificateHolder Holder) : CertificateStep(new CertificateChange.Delete(Holder));
}
