namespace GitOpsOperator.Domains.Valkey.Steps.Certificates;

internal sealed record CreateAuthority(CertificateChange Change) : CertificateStep(Change);
