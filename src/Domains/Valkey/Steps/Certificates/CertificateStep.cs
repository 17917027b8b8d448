namespace GitOpsOperator.Domains.Valkey.Steps.Certificates;

/// <summary>A step of a CA rotation. The derived types only give each change its public name.</summary>
internal abstract record CertificateStep(CertificateChange Change) : ValkeyStep
{
    public static ValkeyStep From(CertificateChange change) =>
        change switch
        {
            CertificateChange.Create => new CreateAuthority(change),
            CertificateChange.Rotate => new RotateAuthority(change),
            CertificateChange.Retire => new RetireAuthority(change),
            _ => new IssueCertificate(change),
        };

    public override StepDescription Describe(ValkeyLive liveBefore) =>
        Change.Describe(liveBefore.Names, liveBefore.Certificate?.Issued, servesTls: liveBefore.Members.Any(member => member.HasTls));

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => Change.ListWrites(live.Names, live.Record!.Spec.Tls);
}
