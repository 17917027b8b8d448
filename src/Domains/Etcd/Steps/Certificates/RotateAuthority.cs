using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Creates a new CA and keeps the current CA trusted. The new CA signs no certificates until every member has been restarted to trust
    /// it.
    /// </summary>
    /// <param name="KeyId">The key ID of the CA that is replaced.</param>
    public sealed record RotateAuthority(string KeyId) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Add,
                Subject = GetNames(liveBefore).Authority,
                Sentence = $"create a new CA in Secret {GetNames(liveBefore).Authority} and keep trusting the previous CA",
                ClientImpact = "none",
                Risk = RiskClass.None,
                Undo = "rotate the CA again",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var names = execution.Names;
            var desired = execution.Accepted;
            var secret = await OwnedObjects.FindAsync(objects.Kinds.Secrets, execution.GetKey(names.Authority), cancellationToken);
            var previousCa = secret is null ? null : ReadCaIfUnchanged(secret, execution.Now);
            if (previousCa is null)
            {
                return new StepOutcome.NotYet($"the CA in Secret {names.Authority} changed after this step was planned");
            }

            var newCa = CertificateAuthority.Create("etcd", execution.Live.Cluster.Name, execution.Now);
            var trustBundle = $"{newCa.Certificate}\n{desired.Transport.TrustBundle}";
            var updatedCaSecret = EtcdRendering.RenderAuthoritySecret(desired, newCa, trustBundle, previousCa, desired.Spec.Tls?.Rotate);
            await objects.ApplyAsync(objects.Kinds.Secrets, updatedCaSecret, cancellationToken);
            return Done;
        }

        private KeyPair? ReadCaIfUnchanged(V1Secret caSecret, DateTimeOffset now) =>
            LoadedAuthority.Load(caSecret, now).KeyId == KeyId ? CertificateSecret.ReadKeyPair(caSecret) : null;

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.WithNewAuthority(live, model.GetAccepted(live).Spec.Tls, KeyId);
    }
}
