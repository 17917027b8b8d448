using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Identifies the owner of a certificate.</summary>
public abstract record CertificateHolder
{
    private CertificateHolder() { }

    internal abstract string Secret(EtcdNames names);

    internal abstract string Describe(EtcdNames names);

    /// <summary>Returns the subject and names that the holder's certificate must have.</summary>
    internal abstract LeafRequest Wanted(EtcdTarget desired);

    /// <summary>Returns the holder's current certificate, or null if the holder has no certificate.</summary>
    internal abstract CertificateLive? Has(CertificatesLive certificates);

    /// <summary>Returns a copy of the certificate state in which this holder has the given certificate.</summary>
    /// <param name="issued">The new certificate, or null to remove the certificate.</param>
    internal abstract CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? issued);

    /// <summary>An etcd member. The member uses the same certificate as a server and as a client of its peers.</summary>
    public sealed record Member(int Index) : CertificateHolder
    {
        internal override string Secret(EtcdNames names) => names.MemberCertificate(Index);

        internal override string Describe(EtcdNames names) => names.Member(Index);

        internal override LeafRequest Wanted(EtcdTarget desired) => EtcdRendering.MemberCertificate(desired, Index);

        internal override CertificateLive? Has(CertificatesLive certificates) => certificates.Members.GetValueOrDefault(Index);

        internal override CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? issued) =>
            certificates with
            {
                Members = issued is null ? certificates.Members.Remove(Index) : certificates.Members.SetItem(Index, issued),
            };
    }

    /// <summary>The applications that have no dedicated etcd user.</summary>
    public sealed record Clients : CertificateHolder
    {
        internal override string Secret(EtcdNames names) => names.ClientCertificate;

        internal override string Describe(EtcdNames names) => "clients";

        internal override LeafRequest Wanted(EtcdTarget desired) => EtcdRendering.UserCertificate(EtcdAuth.Client);

        internal override CertificateLive? Has(CertificatesLive certificates) => certificates.Clients;

        internal override CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? issued) =>
            certificates with
            {
                Clients = issued,
            };
    }

    /// <summary>An etcd user.</summary>
    /// <param name="IsAnonymous">True if the certificate must not identify the user, because the user logs in with a password.</param>
    public sealed record User(string Name, bool IsAnonymous = false) : CertificateHolder
    {
        internal override string Secret(EtcdNames names) => names.UserCertificate(Name);

        internal override string Describe(EtcdNames names) => $"user {Name}";

        internal override LeafRequest Wanted(EtcdTarget desired) =>
            IsAnonymous ? EtcdRendering.AnonymousCertificate(Name) : EtcdRendering.UserCertificate(Name);

        internal override CertificateLive? Has(CertificatesLive certificates) => certificates.Users.GetValueOrDefault(Name);

        internal override CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? issued) =>
            certificates with
            {
                Users = issued is null ? certificates.Users.Remove(Name) : certificates.Users.SetItem(Name, issued),
            };
    }

    /// <summary>This operator.</summary>
    public sealed record Operator : CertificateHolder
    {
        internal override string Secret(EtcdNames names) => names.OperatorCertificate;

        internal override string Describe(EtcdNames names) => "the operator";

        internal override LeafRequest Wanted(EtcdTarget desired) => EtcdRendering.UserCertificate(EtcdAuth.Root);

        internal override CertificateLive? Has(CertificatesLive certificates) => certificates.Operator;

        internal override CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? issued) =>
            certificates with
            {
                Operator = issued,
            };
    }
}
