namespace GitOpsOperator.Domains.Valkey.Steps.Certificates;

internal sealed record IssueCertificate(CertificateChange Change) : CertificateStep(Change);
