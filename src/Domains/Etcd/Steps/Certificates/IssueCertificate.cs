using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Steps.Certificates;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Generates a key, issues a certificate from the cluster's CA, and stores both in the holder's Secret. Members load the new
    /// certificate without a restart.
    /// </summary>
    public sealed record IssueCertificate(CertificateHolder Holder) : EtcdStep
    {
        /// <summary>True if the previous CA must sign the certificate, because members or clients may not trust the new CA yet.</summary>
        public bool IsSignedByPreviousCa { get; init; }

        /// <summary>
        /// The name of the Secret that holds an externally issued certificate and its key. The step copies both from this Secret. Null if
        /// the cluster's CA signs the certificate.
        /// </summary>
        public string? From { get; init; }

        /// <summary>Whether the step updates only the holder's trust bundle and keeps the certificate.</summary>
        public bool UpdatesOnlyTrustBundle { get; init; }

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = Holder.GetSecretName(GetNames(liveBefore)),
                Sentence = DescribeAction(GetNames(liveBefore)),
                ClientImpact = ChangesServerAuthority(liveBefore)
                    ? "clients that have not reloaded ca.crt cannot open new connections"
                    : "",
                Risk = ChangesServerAuthority(liveBefore) ? RiskClass.Outage : RiskClass.None,
                Undo = "issue a new certificate",
                IsMinor = !ChangesServerAuthority(liveBefore),
                IsDisruptive = false,
            };

        private bool ChangesServerAuthority(EtcdLive liveBefore)
        {
            if (Holder is not CertificateHolder.Member || IsSignedByPreviousCa)
            {
                return false;
            }

            if (liveBefore.Certificates is not { Authority: { } authority } certificates)
            {
                return false;
            }

            var servesTls = liveBefore.Members.Any(member => member.StatefulSet is { ClientTlsMode: not TlsMode.Disabled });
            var newIssuer = certificates.ProvidedForMembers?.Issuer ?? authority.KeyId;
            var trustsPreviousCa = authority is { ReplacedAtByKeyId.IsEmpty: false };
            return servesTls && trustsPreviousCa && certificates.Members.Values.Any(certificate => certificate.Issuer != newIssuer);
        }

        private string DescribeAction(EtcdNames names)
        {
            if (UpdatesOnlyTrustBundle)
            {
                return $"update the trusted CAs for {Holder.Describe(names)} in Secret {Holder.GetSecretName(names)}";
            }

            return From is not null
                ? $"copy the certificate for {Holder.Describe(names)} from Secret {From}"
                : $"issue a certificate for {Holder.Describe(names)} in Secret {Holder.GetSecretName(names)}";
        }

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var sourceSecretName = GetSourceSecretName(execution);
            var sourceSecret = await OwnedObjects.FindAsync(objects.Kinds.Secrets, execution.GetKey(sourceSecretName), cancellationToken);
            if (sourceSecret is null || ReadSourceKeyPair(execution, sourceSecret) is not { } sourceKeyPair)
            {
                return new StepOutcome.NotYet($"Secret {sourceSecretName} does not contain a certificate and its private key");
            }

            // Validate the certificate again, because the Secret may have changed after the operator last read it.
            var copiesCertificate = From is not null;
            if (copiesCertificate && FindValidationError(execution, sourceSecret) is { } validationError)
            {
                return new StepOutcome.NotYet(validationError);
            }

            var reusesCertificate = UpdatesOnlyTrustBundle || copiesCertificate;
            var certificate = reusesCertificate ? sourceKeyPair : SignNewCertificate(execution, signer: sourceKeyPair);
            await objects.ApplyAsync(objects.Kinds.Secrets, RenderHolderSecret(execution, certificate), cancellationToken);
            return Done;
        }

        private string? FindValidationError(EtcdExecution execution, V1Secret sourceSecret) =>
            ExternalCertificateValidator.ValidateAndFindSigningCa(sourceSecret, Holder is CertificateHolder.Member, execution.Now).Error;

        private KeyPair SignNewCertificate(EtcdExecution execution, KeyPair signer)
        {
            var lifetime = (execution.Accepted.Spec.Tls ?? new()).Duration;
            return CertificateAuthority.Issue(signer, Holder.CreateRequest(execution.Accepted), lifetime, execution.Now);
        }

        private V1Secret RenderHolderSecret(EtcdExecution execution, KeyPair certificate) =>
            EtcdRendering.RenderCertificateSecret(
                execution.Accepted,
                Holder.GetSecretName(execution.Names),
                (Holder as CertificateHolder.Member)?.Index,
                certificate,
                execution.Accepted.Transport.TrustBundle!,
                TrustHistory.FromAuthority(execution.Live.Certificates!.Authority!, execution.Now)
            );

        private KeyPair? ReadSourceKeyPair(EtcdExecution execution, V1Secret sourceSecret) =>
            IsSignedByPreviousCa ? execution.FindPreviousCa(sourceSecret) : CertificateSecret.ReadKeyPair(sourceSecret);

        private string GetSourceSecretName(EtcdExecution execution)
        {
            if (UpdatesOnlyTrustBundle)
            {
                return Holder.GetSecretName(execution.Names);
            }

            if (IsSignedByPreviousCa)
            {
                return execution.Names.Authority;
            }

            return From ?? execution.SigningCaSecretName;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var certificates = live.Certificates ?? new();
            var authority = certificates.Authority!;
            var issuedCertificate = FindReusedCertificate(certificates, GetNames(live))
                ?? SimulateSigning(certificates, authority, model.GetAccepted(live));
            var certificate = issuedCertificate with
            {
                TrustedKeys = authority.TrustedKeys,
                IsLoaded = Holder is CertificateHolder.Operator,
                Rotation = Holder is CertificateHolder.Operator ? authority.Rotation : null,
            };
            return live with { Certificates = Holder.WithCertificate(certificates, certificate) };
        }

        /// <summary>
        /// Returns the existing certificate that the step reuses. Returns null if a new certificate is issued or the external certificate
        /// is unknown.
        /// </summary>
        private CertificateLive? FindReusedCertificate(CertificatesLive certificates, EtcdNames names)
        {
            if (UpdatesOnlyTrustBundle)
            {
                return Holder.FindCertificate(certificates);
            }

            if (From is null)
            {
                return null;
            }

            if (names.ParseSecretIndex(From) is { } sourceMemberIndex)
            {
                return certificates.Members.GetValueOrDefault(sourceMemberIndex);
            }

            return Holder is CertificateHolder.Member ? certificates.ProvidedForMembers : certificates.ProvidedForOperator;
        }

        private CertificateLive SimulateSigning(CertificatesLive certificates, AuthorityLive authority, EtcdTarget accepted)
        {
            var newSerial = $"{Holder.FindCertificate(certificates)?.Serial}+";
            var previousKeyId = authority.PreviousSignerKeyId ?? authority.KeyId;
            var issuerKeyId = IsSignedByPreviousCa ? previousKeyId : authority.KeyId;
            var subjectNames = From is null ? Holder.CreateRequest(accepted).AllNames : "";
            return new(newSerial, issuerKeyId, subjectNames, authority.TrustedKeys) { IsAnonymous = Holder.HasNoIdentity };
        }
    }
}
