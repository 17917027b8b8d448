namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record RetireAuthority(CertificateChange Change) : CertificateStep(Change);
}
