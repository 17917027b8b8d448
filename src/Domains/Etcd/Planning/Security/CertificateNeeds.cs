using GitOpsOperator.Domains.Etcd.Steps.Certificates;
using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Domains.Etcd.Planning.Security;

/// <summary>
/// Determines which members and clients need a new certificate or trust bundle. A certificate is issued only after its signing CA is
/// trusted by every member and client that has to verify the certificate.
/// </summary>
internal sealed class CertificateNeeds(EtcdPlanningContext context, CertificatesLive certificates, AuthorityLive authority)
{
    private readonly ExternalCertificates? _externalCertificates = context.Accepted.Spec.Tls?.Certificates;
    private readonly CertificateHolder.Member[] _memberHolders =
    [
        .. ListMemberIndexes(context).Order().Select(index => new CertificateHolder.Member(index)),
    ];
    private readonly CertificateHolder[] _clientHolders =
    [
        new CertificateHolder.Operator(),
        new CertificateHolder.Clients(MustSharedCertificateBeAnonymous(context, certificates)),
        .. ListUserNames(context).Select(user => new CertificateHolder.User(user, MustBeAnonymous(context, certificates, user))),
    ];

    /// <summary>Returns the cluster's needs, or null if the cluster uses no TLS or its CA has not been observed.</summary>
    public static CertificateNeeds? FromContext(EtcdPlanningContext context) =>
        context is { Accepted.Transport.TrustBundle: not null, Live.Certificates: { Authority: { } authority } certificates }
            ? new(context, certificates, authority)
            : null;

    public AuthorityLive Authority => authority;

    /// <summary>All certificate holders, with clients before members.</summary>
    private IEnumerable<CertificateHolder> Holders => _clientHolders.Concat(_memberHolders);

    /// <summary>Returns the indexes of the existing members and of the member that is about to join.</summary>
    public static IEnumerable<int> ListMemberIndexes(EtcdPlanningContext context) =>
        context
            .Live.Members.Select(member => member.Index)
            .Union(context.Intent is EtcdIntent.Add or EtcdIntent.Bootstrap ? [context.Intent.Index] : []);

    /// <summary>Returns the etcd users that have their own certificate.</summary>
    public static IEnumerable<string> ListUserNames(EtcdPlanningContext context) =>
        context.Accepted.Spec.Auth?.Users.Select(user => user.Name).Where(name => name != EtcdAuth.Client) ?? [];

    /// <summary>
    /// Returns whether a user's certificate must omit the user name. A user that switches to a password keeps its identity until etcd has
    /// the password, so that an unusable Secret does not lock the user out.
    /// </summary>
    private static bool MustBeAnonymous(EtcdPlanningContext context, CertificatesLive certificates, string name)
    {
        var wantsPassword = context.Accepted.Spec.Auth!.Users.Any(user => user.Name == name && user.Password is not null);
        var hasIdentity = certificates.Users.GetValueOrDefault(name) is { IsAnonymous: false, Serial.Length: > 0 };
        var etcdHasPassword = context.Live.Auth?.FindUser(name)?.Password is not null;
        var stillNeedsIdentity = hasIdentity && !etcdHasPassword;
        return wantsPassword && !stillNeedsIdentity;
    }

    /// <summary>
    /// Restored data can contain a user <c>client</c> with a password, which etcd would not require from a certificate with that name. An
    /// existing certificate is replaced only if a restore or an import brings such a user, because applications may rely on its name.
    /// </summary>
    private static bool MustSharedCertificateBeAnonymous(EtcdPlanningContext context, CertificatesLive certificates)
    {
        if (context.Accepted.Spec.Auth is not { } auth || auth.Users.Any(user => user.Name == EtcdAuth.Client))
        {
            return false;
        }

        var hasForeignUser =
            context.Accepted.Spec is { Restore: not null } or { ImportFrom: not null }
            && context.Live.Auth is { } liveAuth
            && liveAuth.FindUser(EtcdAuth.Client) is { } client
            && !liveAuth.SelectManaged(auth, context.Live.Record, certificates).Users.Contains(client);
        return hasForeignUser || certificates.Clients is null or { IsAnonymous: true };
    }

    /// <summary>True if any member trusts the current CA, or if any member or client has a certificate from that CA.</summary>
    public bool IsAuthorityInUse =>
        Holders.Any(holder => holder.FindCertificate(certificates)?.Issuer == authority.KeyId)
        || context.Live.Members.Any(member =>
            ContainsKey(member.StatefulSet?.TrustedKeys, authority.KeyId) || ContainsKey(member.Pod?.TrustedKeys, authority.KeyId)
        );

    /// <summary>Whether every member and client has a certificate from the CA that should sign it now.</summary>
    public bool AreAllCurrent => Holders.All(holder => holder.FindCertificate(certificates) is not null && !IsSuperseded(holder));

    public CertificateHolder.Member? FirstMemberWithoutCertificate =>
        _memberHolders.FirstOrDefault(member => member.FindCertificate(certificates) is null);

    /// <summary>Whether any member or client needs a new certificate. Callers check this property when the CA cannot sign.</summary>
    public bool IsAnyCertificateNeeded => Holders.Any(NeedsNewCertificate);

    /// <summary>
    /// Returns the step that writes the next certificate Secret. Returns null if all Secrets are up to date or if members must restart
    /// first.
    /// </summary>
    public EtcdStep.IssueCertificate? FindNextStep() => PlanNeededCertificate() ?? PlanClientTrustUpdate() ?? PlanReplacement();

    /// <summary>Returns renewals for expiring certificates. Each renewal uses a CA that is already trusted.</summary>
    public IEnumerable<EtcdStep.IssueCertificate> ListRenewals() =>
        Holders.Where(IsRenewalDue).Select(PlanTrustedCertificate).OfType<EtcdStep.IssueCertificate>();

    private bool IsRenewalDue(CertificateHolder holder)
    {
        if (holder.FindCertificate(certificates) is not { } certificate)
        {
            return false;
        }

        return _externalCertificates is null ? certificate.IsRenewalDue : CanReplace(holder);
    }

    private EtcdStep.IssueCertificate? PlanNeededCertificate() =>
        Holders.Where(NeedsNewCertificate).Select(PlanTrustedCertificate).FirstOrDefault(step => step is not null);

    private EtcdStep.IssueCertificate? PlanClientTrustUpdate() =>
        authority.Error is null && _clientHolders.FirstOrDefault(HasOutdatedTrustOrRotation) is { } client
            ? new(client) { UpdatesOnlyTrustBundle = true }
            : null;

    /// <summary>Replaces a certificate from a previous CA with one from the current CA. Member certificates are replaced last.</summary>
    private EtcdStep.IssueCertificate? PlanReplacement() =>
        authority.Error is null && Holders.FirstOrDefault(CanReplace) is { } holder ? PlanCertificateFromCurrentCa(holder) : null;

    /// <summary>
    /// Returns whether the holder's certificate can be replaced now. If authentication is about to be disabled, client certificates are
    /// replaced only afterward, because an externally issued certificate does not identify an etcd user.
    /// </summary>
    private bool CanReplace(CertificateHolder holder)
    {
        if (!IsSuperseded(holder) || !IsIssuerTrusted(GetIssuer(holder), holder))
        {
            return false;
        }

        return holder is CertificateHolder.Member || !AuthenticationRules.MustDisable(context);
    }

    /// <summary>
    /// Returns a step that provides the holder with a certificate. The certificate must be trusted by every member and client that has to
    /// verify it. Returns null if no such certificate is available yet.
    /// </summary>
    public EtcdStep.IssueCertificate? PlanTrustedCertificate(CertificateHolder holder)
    {
        if (authority.Error is null && !UsesOverlapSigner(holder) && IsIssuerTrusted(GetIssuer(holder), holder))
        {
            return PlanCertificateFromCurrentCa(holder);
        }

        if (authority.PreviousSignerKeyId is { } previousCa && IsIssuerTrusted(previousCa, holder))
        {
            return new(holder) { IsSignedByPreviousCa = true };
        }

        return holder is CertificateHolder.Member member && holder.FindCertificate(certificates) is null
            ? PlanCopyFromOtherMember(member)
            : null;
    }

    private EtcdStep.IssueCertificate? PlanCopyFromOtherMember(CertificateHolder.Member member)
    {
        var hostNames = EtcdRendering.ListHostNames(context.Accepted, member.Index);
        foreach (var (index, certificate) in certificates.Members)
        {
            if (hostNames.All(name => LeafRequest.CoversName(certificate.Names, name)) && IsIssuerTrusted(certificate.Issuer, member))
            {
                return new(member) { From = context.Names.GetMemberSecretName(index) };
            }
        }

        return null;
    }

    private EtcdStep.IssueCertificate PlanCertificateFromCurrentCa(CertificateHolder holder) =>
        new(holder)
        {
            From = holder is CertificateHolder.Member ? _externalCertificates?.MemberSecret : _externalCertificates?.ClientSecret,
        };

    private bool NeedsNewCertificate(CertificateHolder holder)
    {
        if (holder.FindCertificate(certificates) is not { } certificate)
        {
            return true;
        }

        var areCertificatesOperatorIssued = context.Accepted.Spec.Tls is { Certificates: null };
        if (!areCertificatesOperatorIssued)
        {
            return _externalCertificates is null && certificate.IsRenewalDue;
        }

        var hasWrongSubject =
            holder is CertificateHolder.User or CertificateHolder.Clients && holder.HasNoIdentity != certificate.IsAnonymous;
        return certificate.IsRenewalDue || hasWrongSubject || !HasRequestedNames(holder, certificate);
    }

    /// <summary>The result is cached, because a fault analysis checks the same certificates in thousands of states.</summary>
    private bool HasRequestedNames(CertificateHolder holder, CertificateLive certificate) =>
        ResultCache
            .For(context.Accepted.Spec.Tls!)
            .GetOrCompute(holder, (context.Accepted.Cluster, certificate.Names), () =>
                holder.CreateRequest(context.Accepted).IsMetBy(certificate.Names)
            );

    private bool HasOutdatedTrustOrRotation(CertificateHolder holder)
    {
        if (holder.FindCertificate(certificates) is not { } certificate)
        {
            return false;
        }

        var hasOutdatedRotation = holder is CertificateHolder.Operator && certificate.Rotation != authority.Rotation;
        return certificate.TrustedKeys != authority.TrustedKeys || hasOutdatedRotation;
    }

    private bool UsesOverlapSigner(CertificateHolder holder) =>
        holder is CertificateHolder.Member && certificates.OverlapSigner is not null;

    private bool IsSuperseded(CertificateHolder holder)
    {
        var certificate = holder.FindCertificate(certificates);
        if (certificate is null || UsesOverlapSigner(holder))
        {
            return false;
        }

        return FindExternalCertificate(holder) is { } externalCertificate
            ? certificate.Serial != externalCertificate.Serial
            : certificate.Issuer != authority.KeyId;
    }

    private string GetIssuer(CertificateHolder holder) => FindExternalCertificate(holder)?.Issuer ?? authority.KeyId;

    private CertificateLive? FindExternalCertificate(CertificateHolder holder) =>
        holder is CertificateHolder.Member ? certificates.ProvidedForMembers : certificates.ProvidedForOperator;

    /// <summary>
    /// Returns whether the issuer is trusted by all members and clients that will verify the holder's certificate. A member connects to
    /// itself, so the member must also trust the issuer of its own certificate. A member that has no certificate yet is exempt, because
    /// that member must restart anyway.
    /// </summary>
    private bool IsIssuerTrusted(string issuer, CertificateHolder holder)
    {
        if (holder is not CertificateHolder.Member memberHolder)
        {
            return context.Live.Members.All(member => TrustsIssuer(member, issuer));
        }

        int? exemptIndex = holder.FindCertificate(certificates) is null ? memberHolder.Index : null;
        var isTrustedByMembers = context.Live.Members.All(member => member.Index == exemptIndex || TrustsIssuer(member, issuer));
        return isTrustedByMembers && IsTrustedByClients(issuer);
    }

    private bool IsTrustedByClients(string issuer)
    {
        var isAlreadyInUse = certificates.Members.Values.Any(certificate => certificate.Issuer == issuer);
        if (certificates.Members.IsEmpty || isAlreadyInUse)
        {
            return true;
        }

        var clientCertificates = _clientHolders.Select(client => client.FindCertificate(certificates));
        return clientCertificates.All(certificate => certificate is { IsLoaded: true } && ContainsKey(certificate.TrustedKeys, issuer));
    }

    /// <summary>
    /// Returns whether the member trusts the issuer. Also returns true if the member has no TLS or is not running, because such a member
    /// verifies no certificates.
    /// </summary>
    private static bool TrustsIssuer(MemberLive member, string issuer)
    {
        var templateTrust = member.StatefulSet?.TrustedKeys;
        var podTrust = member.Pod?.TrustedKeys;
        var doesTemplateAccept = templateTrust is null || ContainsKey(templateTrust, issuer);
        var doesPodAccept = podTrust is null || ContainsKey(podTrust, issuer);
        return doesTemplateAccept && doesPodAccept;
    }

    private static bool ContainsKey(TrustSet? keys, string key) => keys?.Contains(key) == true;
}
