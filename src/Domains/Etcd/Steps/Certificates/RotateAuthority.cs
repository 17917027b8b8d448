namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record RotateAuthority(CertificateChange Change) : CertificateStep(Change);
}
