using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Removes previous CAs from the trust bundle. The removal causes a rolling restart. This step runs once all certificates from those
    /// CAs have been replaced and the overlap period for the old and new CAs has ended.
    /// </summary>
    public sealed record RetireAuthority(TrustSet Authorities) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = GetNames(liveBefore).Authority,
                Sentence = "stop trusting the previous CA",
                ClientImpact = "clients that still use a certificate from the previous CA are rejected",
                Risk = RiskClass.None,
                Undo = null,
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var secrets = execution.Objects.Kinds.Secrets;
            var operatorSecretName = execution.Names.OperatorCertificate;
            var authority = execution.Live.Certificates!.Authority!;
            var remainingAuthority = authority.WithoutTrustedKeys(Authorities.Keys);
            var operatorSecret = await OwnedObjects.FindAsync(secrets, execution.GetKey(operatorSecretName), cancellationToken);
            if (operatorSecret is null || CertificateSecret.ReadKeyPair(operatorSecret) is not { } operatorKeyPair)
            {
                return new StepOutcome.NotYet($"Secret {operatorSecretName} does not contain a certificate and its private key");
            }

            // Delete the previous CA's private key first. Once the CA is marked as retired, no later step would delete that key.
            var ownsCa = execution.Accepted.Spec.Tls?.ExternalSecret is null;
            if (ownsCa)
            {
                await UpdateCaSecretAsync(remainingAuthority, execution, cancellationToken);
            }

            var history = TrustHistory.FromAuthority(remainingAuthority, execution.Now) with
            {
                Retired = [.. authority.RetiredKeys.Keys, .. Authorities.Keys],
            };
            var updatedOperatorSecret = EtcdRendering.RenderCertificateSecret(
                execution.Accepted,
                operatorSecretName,
                member: null,
                operatorKeyPair,
                remainingAuthority.Bundle,
                history
            );
            await execution.Objects.ApplyAsync(secrets, updatedOperatorSecret, cancellationToken);
            return Done;
        }

        private static async Task UpdateCaSecretAsync(
            AuthorityLive remainingAuthority,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            var secrets = execution.Objects.Kinds.Secrets;
            var caSecret = await OwnedObjects.FindAsync(secrets, execution.GetKey(execution.Names.Authority), cancellationToken);
            if (caSecret is null || CertificateSecret.ReadKeyPair(caSecret) is not { } signer)
            {
                return;
            }

            var previousCa = remainingAuthority.PreviousSignerKeyId is null ? null : CertificateSecret.ReadPreviousCa(caSecret);
            var rotation = caSecret.GetAnnotation(EtcdNames.RotationAnnotation);
            var updatedCaSecret = EtcdRendering.RenderAuthoritySecret(
                execution.Accepted,
                signer,
                remainingAuthority.Bundle,
                previousCa,
                rotation
            );
            await execution.Objects.ApplyAsync(secrets, updatedCaSecret, cancellationToken);
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var certificates = live.Certificates!;
            var authority = certificates.Authority!.WithoutTrustedKeys(Authorities.Keys);
            return live with
            {
                Certificates = certificates with
                {
                    Authority = authority,
                    Operator = certificates.Operator is { } certificate ? certificate with { TrustedKeys = authority.TrustedKeys } : null,
                },
            };
        }
    }
}
