namespace GitOpsOperator.Domains.Valkey.Steps.Certificates;

internal sealed record RotateAuthority(CertificateChange Change) : CertificateStep(Change);
