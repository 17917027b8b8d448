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

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => Change.ListWrites(inputs.Names, inputs.Accepted.Spec.Tls);
    }
}
