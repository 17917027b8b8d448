using GitOpsOperator.Domains.Etcd.Steps.Certificates;
using GitOpsOperator.Reconcile.Members.Writes;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    internal static EtcdStep FromCertificateChange(CertificateChange change) =>
        change switch
        {
            CertificateChange.Create => new CreateAuthority(change),
            CertificateChange.Rotate => new RotateAuthority(change),
            CertificateChange.Retire => new RetireAuthority(change),
            CertificateChange.Issue issue => new IssueCertificate(issue.Holder) { Change = issue },
            CertificateChange.Delete deletion => new DeleteCertificate(deletion.Holder),
        };

    /// <summary>A change of a certificate Secret. The derived types only give each change its public name.</summary>
    public abstract record CertificateStep(CertificateChange Change) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore)
        {
            var servesTls = liveBefore.Members.Any(member => member.StatefulSet is { ClientTlsMode: not TlsMode.Disabled });
            return Change.Describe(GetNames(liveBefore), liveBefore.Certificates, servesTls);
        }

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var (objects, accepted, names) = (execution.Objects, execution.Accepted, execution.Names);
            if (Change is CertificateChange.Delete)
            {
                await objects.DeleteAsync(
                    objects.Kinds.Secrets,
                    execution.GetKey(Change.GetSecretName(names)),
                    execution.Owner,
                    uid: null,
                    cancellationToken
                );
                return Done;
            }

            var renderer = new CertificateRenderer(objects, names, accepted.Spec.Tls, execution.Live.Certificates?.Authority, holder =>
                holder.CreateRequest(accepted)
            );
            try
            {
                foreach (
                    var change in Change
                        .ListWrites(names, accepted.Spec.Tls)
                        .OfType<Write.Apply>()
                        .Select(write => (CertificateChange)write.Id)
                )
                {
                    var secret = EtcdRendering.RenderSecret(
                        accepted,
                        change.FindHolder(names),
                        await renderer.RenderAsync(change, cancellationToken)
                    );
                    await objects.ApplyAsync(objects.Kinds.Secrets, secret, cancellationToken);
                }
            }
            catch (StepStoppedException stop)
            {
                return stop.Outcome;
            }

            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var accepted = model.GetAccepted(live);
            return live with
            {
                Certificates = CertificateModel.SimulateChange(
                    live.Certificates ?? new(),
                    Change,
                    GetNames(live),
                    accepted.Spec.Tls,
                    holder => holder.CreateRequest(accepted)
                ),
            };
        }
    }
}
