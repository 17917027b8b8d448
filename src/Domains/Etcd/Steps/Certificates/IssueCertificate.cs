namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record IssueCertificate(CertificateHolder Holder) : CertificateStep(new CertificateChange.Issue(Holder));
}
