namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>The party to which a certificate is issued, such as a member.</summary>
public closed record CertificateHolder
{
    /// <summary>True if the certificate must not identify a database user.</summary>
    public bool HasNoIdentity => this is User { IsAnonymous: true } or Clients { IsAnonymous: true };

    public IssuedCertificate? FindCertificate(CertificatesLive certificates) =>
        this switch
        {
            Member(var index) => certificates.Members.GetValueOrDefault(index),
            Clients => certificates.Clients,
            User(var name, _) => certificates.Users.GetValueOrDefault(name),
            Operator => certificates.Operator,
        };

    /// <param name="certificate">The new certificate, or null to remove the certificate.</param>
    public CertificatesLive WithCertificate(CertificatesLive certificates, IssuedCertificate? certificate) =>
        this switch
        {
            Member(var index) => certificates with { Members = SetOrRemove(certificates.Members, index, certificate) },
            Clients => certificates with { Clients = certificate },
            User(var name, _) => certificates with { Users = SetOrRemove(certificates.Users, name, certificate) },
            Operator => certificates with { Operator = certificate },
        };

    private static ImmutableSortedDictionary<TKey, IssuedCertificate> SetOrRemove<TKey>(
        ImmutableSortedDictionary<TKey, IssuedCertificate> certificates,
        TKey key,
        IssuedCertificate? certificate
    )
        where TKey : notnull => certificate is null ? certificates.Remove(key) : certificates.SetItem(key, certificate);

    /// <summary>A member uses the same certificate as a server and as a client of its peers.</summary>
    public sealed record Member(int Index) : CertificateHolder;

    /// <summary>The applications that have no dedicated user.</summary>
    /// <param name="IsAnonymous">True if the certificate must not log in as the user <c>client</c>, which no manifest has declared.</param>
    public sealed record Clients(bool IsAnonymous = false) : CertificateHolder;

    /// <param name="IsAnonymous">True if the certificate must not identify the user, because the user logs in with a password.</param>
    public sealed record User(string Name, bool IsAnonymous = false) : CertificateHolder;

    public sealed record Operator : CertificateHolder;
}
