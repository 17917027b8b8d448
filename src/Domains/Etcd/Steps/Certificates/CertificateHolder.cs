namespace GitOpsOperator.Domains.Etcd.Steps.Certificates;

/// <summary>The party to which a certificate is issued, such as a member.</summary>
public closed record CertificateHolder
{
    /// <summary>True if the certificate must not identify an etcd user.</summary>
    internal bool HasNoIdentity => this is User { IsAnonymous: true } or Clients { IsAnonymous: true };

    internal abstract string GetSecretName(EtcdNames names);

    internal abstract string Describe(EtcdNames names);

    internal abstract LeafRequest CreateRequest(EtcdTarget desired);

    internal abstract CertificateLive? FindCertificate(CertificatesLive certificates);

    /// <param name="certificate">The new certificate, or null to remove the certificate.</param>
    internal abstract CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? certificate);

    /// <summary>An etcd member. The member uses the same certificate as a server and as a client of its peers.</summary>
    public sealed record Member(int Index) : CertificateHolder
    {
        internal override string GetSecretName(EtcdNames names) => names.GetMemberSecretName(Index);

        internal override string Describe(EtcdNames names) => names.GetMemberName(Index);

        internal override LeafRequest CreateRequest(EtcdTarget desired) => EtcdRendering.CreateMemberCertificateRequest(desired, Index);

        internal override CertificateLive? FindCertificate(CertificatesLive certificates) => certificates.Members.GetValueOrDefault(Index);

        internal override CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? certificate) =>
            certificates with
            {
                Members = certificate is null ? certificates.Members.Remove(Index) : certificates.Members.SetItem(Index, certificate),
            };
    }

    /// <summary>The applications that have no dedicated etcd user.</summary>
    /// <param name="IsAnonymous">True if the certificate must not log in as the user <c>client</c>, which no manifest has declared.</param>
    public sealed record Clients(bool IsAnonymous = false) : CertificateHolder
    {
        internal override string GetSecretName(EtcdNames names) => names.ClientCertificate;

        internal override string Describe(EtcdNames names) => "clients";

        internal override LeafRequest CreateRequest(EtcdTarget desired) =>
            IsAnonymous ? EtcdRendering.CreateAnonymousRequest(EtcdAuth.Client) : EtcdRendering.CreateUserRequest(EtcdAuth.Client);

        internal override CertificateLive? FindCertificate(CertificatesLive certificates) => certificates.Clients;

        internal override CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? certificate) =>
            certificates with
            {
                Clients = certificate,
            };
    }

    /// <param name="IsAnonymous">True if the certificate must not identify the user, because the user logs in with a password.</param>
    public sealed record User(string Name, bool IsAnonymous = false) : CertificateHolder
    {
        internal override string GetSecretName(EtcdNames names) => names.GetUserSecretName(Name);

        internal override string Describe(EtcdNames names) => $"user {Name}";

        internal override LeafRequest CreateRequest(EtcdTarget desired) =>
            IsAnonymous ? EtcdRendering.CreateAnonymousRequest(Name) : EtcdRendering.CreateUserRequest(Name);

        internal override CertificateLive? FindCertificate(CertificatesLive certificates) => certificates.Users.GetValueOrDefault(Name);

        internal override CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? certificate) =>
            certificates with
            {
                Users = certificate is null ? certificates.Users.Remove(Name) : certificates.Users.SetItem(Name, certificate),
            };
    }

    public sealed record Operator : CertificateHolder
    {
        internal override string GetSecretName(EtcdNames names) => names.OperatorCertificate;

        internal override string Describe(EtcdNames names) => "the operator";

        internal override LeafRequest CreateRequest(EtcdTarget desired) => EtcdRendering.CreateUserRequest(EtcdAuth.Root);

        internal override CertificateLive? FindCertificate(CertificatesLive certificates) => certificates.Operator;

        internal override CertificatesLive WithCertificate(CertificatesLive certificates, CertificateLive? certificate) =>
            certificates with
            {
                Operator = certificate,
            };
    }
}
