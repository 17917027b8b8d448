namespace GitOpsOperator.Domains.Valkey.Steps.Certificates;

internal sealed record RetireAuthority(CertificateChange Change) : CertificateStep(Change);
