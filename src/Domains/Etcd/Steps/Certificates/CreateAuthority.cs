using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Creates the CA that signs the cluster's certificates. By default, an existing CA is kept. Members continue to trust any other CAs
    /// that they already trust, as in <see cref="RotateAuthority"/>.
    /// </summary>
    public sealed record CreateAuthority : EtcdStep
    {
        /// <summary>True if the step replaces an existing CA because that CA is unusable or not yet in use.</summary>
        public bool ReplacesExistingCa { get; init; }

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Add,
                Subject = GetNames(liveBefore).Authority,
                Sentence = $"create a CA in Secret {GetNames(liveBefore).Authority}",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "not needed, because the Secret is deleted with the cluster",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var secretName = execution.Names.Authority;
            var desired = execution.Accepted;
            var secretToKeep = ReplacesExistingCa
                ? null
                : await OwnedObjects.FindAsync(objects.Kinds.Secrets, execution.GetKey(secretName), cancellationToken);
            if (secretToKeep is not null)
            {
                return new StepOutcome.NotYet($"Secret {secretName} already exists");
            }

            var authority = CertificateAuthority.Create("etcd", execution.Live.Cluster.Name, execution.Now);
            var trustBundle = $"{authority.Certificate}\n{desired.Transport.TrustBundle}";
            var secret = EtcdRendering.RenderAuthoritySecret(desired, authority, trustBundle, previousCa: null, desired.Spec.Tls?.Rotate);
            await objects.ApplyAsync(objects.Kinds.Secrets, secret, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.WithNewAuthority(live, model.GetAccepted(live).Spec.Tls, previousSignerKeyId: null);
    }
}
