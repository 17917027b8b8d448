using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;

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
            var objects = execution.Objects;
            var names = execution.Names;
            var desired = execution.Accepted;
            var secrets = objects.Kinds.Secrets;
            var authority = execution.Live.Certificates!.Authority!;
            var remainingAuthority = authority.WithoutTrustedKeys(Authorities.Keys);
            var operatorSecret = await OwnedObjects.FindAsync(secrets, execution.GetKey(names.OperatorCertificate), cancellationToken);
            var operatorKeyPair = operatorSecret is null ? null : CertificateSecret.ReadKeyPair(operatorSecret);
            if (operatorKeyPair is null)
            {
                return new StepOutcome.NotYet($"Secret {names.OperatorCertificate} does not contain a certificate and its private key");
            }

            // Delete the previous CA's private key first. Once the CA is marked as retired, no later step would delete that key.
            var ownsCa = desired.Spec.Tls?.ExternalSecret is null;
            var caSecret = ownsCa ? await OwnedObjects.FindAsync(secrets, execution.GetKey(names.Authority), cancellationToken) : null;
            if (caSecret is not null && CertificateSecret.ReadKeyPair(caSecret) is { } signer)
            {
                var previousCa = remainingAuthority.PreviousSignerKeyId is null ? null : CertificateSecret.ReadPreviousCa(caSecret);
                var rotation = caSecret.GetAnnotation(EtcdNames.RotationAnnotation);
                var updatedCaSecret = EtcdRendering.RenderAuthoritySecret(desired, signer, remainingAuthority.Bundle, previousCa, rotation);
                await objects.ApplyAsync(secrets, updatedCaSecret, cancellationToken);
            }

            var history = TrustHistory.FromAuthority(remainingAuthority, execution.Now) with
            {
                Retired = [.. authority.RetiredKeys.Keys, .. Authorities.Keys],
            };
            await objects.ApplyAsync(
                secrets,
                EtcdRendering.RenderCertificateSecret(
                    desired,
                    names.OperatorCertificate,
                    member: null,
                    operatorKeyPair,
                    remainingAuthority.Bundle,
                    history
                ),
                cancellationToken
            );
            return Done;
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
