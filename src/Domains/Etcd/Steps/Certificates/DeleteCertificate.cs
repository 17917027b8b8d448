using GitOpsOperator.Domains.Etcd.Steps.Certificates;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record DeleteCertificate(CertificateHolder Holder) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore)
        {
            var names = GetNames(liveBefore);
            var secretName = Holder.GetSecretName(names);
            var reason = Holder is CertificateHolder.Member ? "which has been removed" : "which the manifest does not declare";
            return new()
            {
                Symbol = StepSymbol.Remove,
                Subject = secretName,
                Sentence = $"delete the certificate for {Holder.Describe(names)}, {reason}",
                ClientImpact = Holder is CertificateHolder.User ? $"pods that mount Secret {secretName} cannot start" : "",
                Risk = RiskClass.None,
                Undo = "issue a new certificate",
                IsMinor = Holder is CertificateHolder.Member,
                IsDisruptive = false,
            };
        }

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var secretKey = execution.GetKey(Holder.GetSecretName(execution.Names));
            await objects.DeleteAsync(objects.Kinds.Secrets, secretKey, execution.Owner, uid: null, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            live with
            {
                Certificates = live.Certificates is { } certificates ? Holder.WithCertificate(certificates, null) : null,
            };
    }
}
