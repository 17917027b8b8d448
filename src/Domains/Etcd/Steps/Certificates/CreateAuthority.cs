namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record CreateAuthority(CertificateChange Change) : CertificateStep(Change);
}
