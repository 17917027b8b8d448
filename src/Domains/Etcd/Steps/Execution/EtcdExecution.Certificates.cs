using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Steps.Execution;

internal sealed partial class EtcdExecution
{
    public OwnerId Owner => Accepted.Owner;

    /// <summary>The name of the Secret with the CA that signs the cluster's certificates.</summary>
    public string SigningCaSecretName => Accepted.Spec.Tls?.Issuer ?? Names.Authority;

    /// <summary>
    /// Returns the key pair of the previous CA from the operator-managed Secret. If the cluster has switched to external certificates or an
    /// external CA, the Secret's main key pair counts as the previous CA.
    /// </summary>
    public KeyPair? FindPreviousCa(V1Secret caSecret) =>
        Accepted.Spec.Tls is { ExternalSecret: null }
            ? CertificateSecret.ReadPreviousCa(caSecret)
            : CertificateSecret.ReadKeyPair(caSecret);

    private async Task RunCertificateStepAsync(EtcdStep step, CancellationToken cancellationToken)
    {
        if (await step.ExecuteAsync(this, cancellationToken) is StepOutcome.NotYet outcome)
        {
            throw new StepStoppedException(outcome);
        }
    }
}
