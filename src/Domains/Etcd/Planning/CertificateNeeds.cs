using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Who needs a certificate, or another list of authorities to trust. A certificate is only given out once all who will be shown it trust
/// the authority that has signed it.
/// </summary>
internal sealed class CertificateNeeds
{
    private readonly EtcdPlanningContext _context;
    private readonly CertificatesLive _certificates;
    private readonly AuthorityLive _authority;
    private readonly GivenCertificates? _given;
    private readonly CertificateHolder[] _clients;
    private readonly CertificateHolder.Member[] _members;

    public CertificateNeeds(EtcdPlanningContext context, CertificatesLive certificates, AuthorityLive authority)
    {
        _context = context;
        _certificates = certificates;
        _authority = authority;
        _given = context.Accepted.Spec.Tls?.Certificates;
        _clients =
        [
            new CertificateHolder.Operator(),
            new CertificateHolder.Clients(),
            .. Users(context).Select(user => new CertificateHolder.User(user)),
        ];
        _members = [.. Members(context).Order().Select(index => new CertificateHolder.Member(index))];
    }

    /// <summary>Whoever connects, then the members.</summary>
    private IEnumerable<CertificateHolder> Holders => _clients.Concat(_members);

    /// <summary>The members that exist, and the one that is to join.</summary>
    public static IEnumerable<int> Members(EtcdPlanningContext context) =>
        context
            .Live.Members.Select(member => member.Index)
            .Union(context.Intent is EtcdIntent.Add or EtcdIntent.Bootstrap ? [context.Intent.Index] : []);

    /// <summary>The users that have a certificate of their own.</summary>
    public static IEnumerable<string> Users(EtcdPlanningContext context) =>
        context.Accepted.Spec.Auth?.Users.Select(user => user.Name).Where(name => name != EtcdAuth.Client) ?? [];

    /// <summary>Whether anybody trusts the authority, or has a certificate of it.</summary>
    public bool IsAuthorityInUse =>
        Holders.Any(holder => holder.Has(_certificates)?.Issuer == _authority.KeyId)
        || _context.Live.Members.Any(member =>
            IsAmong(member.StatefulSet?.Trusted, _authority.KeyId) || IsAmong(member.Pod?.Trusted, _authority.KeyId)
        );

    /// <summary>Whether all have certificates of the authority that signs now.</summary>
    public bool AreAllCurrent => Holders.All(holder => holder.Has(_certificates) is not null && !IsOfFormer(holder));

    /// <summary>The first member without a certificate. Null if each has one.</summary>
    public CertificateHolder.Member? FirstWithout => _members.FirstOrDefault(member => member.Has(_certificates) is null);

    /// <summary>Whether a holder needs a certificate that nobody can sign.</summary>
    public bool IsAnyUnmet => Holders.Any(NeedsAnother);

    /// <summary>The next Secret to write. Null if there is none, or members have to be restarted before.</summary>
    public EtcdStep.IssueCertificate? Next() => Issue() ?? TellWhomToTrust() ?? Replace();

    /// <summary>
    /// The certificates that would expire, each by an authority that all trust already.
    /// </summary>
    public IEnumerable<EtcdStep.IssueCertificate> Renewals() =>
        Holders
            .Where(holder => holder.Has(_certificates) is { } has && (_given is null ? has.IsDue : IsReplaced(holder)))
            .Select(Accepted)
            .OfType<EtcdStep.IssueCertificate>();

    /// <summary>Whoever has none comes first, and whoever needs another one while the authority stays the same.</summary>
    private EtcdStep.IssueCertificate? Issue() => Holders.Where(NeedsAnother).Select(Accepted).FirstOrDefault(issue => issue is not null);

    private EtcdStep.IssueCertificate? TellWhomToTrust() =>
        _authority.Fault is null && _clients.FirstOrDefault(IsUnaware) is { } unaware ? new(unaware) { TrustAlone = true } : null;

    /// <summary>Certificates of a former authority give way to those of the present one, the members' last.</summary>
    private EtcdStep.IssueCertificate? Replace() =>
        _authority.Fault is null && Holders.FirstOrDefault(IsReplaced) is { } holder ? Current(holder) : null;

    /// <summary>
    /// Whoever connects keeps its certificate until etcd asks for users no more: one that others have made is no user's.
    /// </summary>
    private bool IsReplaced(CertificateHolder holder) =>
        IsOfFormer(holder)
        && IsAccepted(IssuerFor(holder), holder)
        && (holder is CertificateHolder.Member || !AuthenticationRules.IsToBeOff(_context));

    /// <summary>Returns a certificate that all who will be shown it accept. Null if there can be none yet.</summary>
    public EtcdStep.IssueCertificate? Accepted(CertificateHolder holder)
    {
        if (_authority.Fault is null && IsAccepted(IssuerFor(holder), holder))
        {
            return Current(holder);
        }

        if (_authority.Former is { } former && IsAccepted(former, holder))
        {
            return new(holder) { ByFormer = true };
        }

        return holder is CertificateHolder.Member member && holder.Has(_certificates) is null ? CopyOfAnother(member) : null;
    }

    /// <summary>All others accept the certificate that one of them has. It may be valid for this member, too.</summary>
    private EtcdStep.IssueCertificate? CopyOfAnother(CertificateHolder.Member member)
    {
        var names = EtcdRendering.NamesOfMember(_context.Accepted, member.Index);
        foreach (var (index, certificate) in _certificates.Members)
        {
            if (names.All(name => Covers(certificate.Names, name)) && IsAccepted(certificate.Issuer, member))
            {
                return new(member) { From = _context.Names.MemberCertificate(index) };
            }
        }

        return null;
    }

    private EtcdStep.IssueCertificate Current(CertificateHolder holder) =>
        new(holder) { From = holder is CertificateHolder.Member ? _given?.MemberSecret : _given?.ClientSecret };

    private bool NeedsAnother(CertificateHolder holder)
    {
        if (holder.Has(_certificates) is not { } has)
        {
            return true;
        }

        if (_context.Accepted.Spec.Tls is not { Certificates: null })
        {
            return _given is null && has.IsDue;
        }

        return has.IsDue || !holder.Wanted(_context.Accepted).IsMetBy(has.Names);
    }

    private bool IsUnaware(CertificateHolder holder) =>
        holder.Has(_certificates) is { } has
        && (has.Trusted != _authority.Trusted || (holder is CertificateHolder.Operator && has.Rotation != _authority.Rotation));

    private bool IsOfFormer(CertificateHolder holder)
    {
        if (holder.Has(_certificates) is not { } has)
        {
            return false;
        }

        return GivenTo(holder) is { } given ? has.Serial != given.Serial : has.Issuer != _authority.KeyId;
    }

    private string IssuerFor(CertificateHolder holder) => GivenTo(holder)?.Issuer ?? _authority.KeyId;

    private CertificateLive? GivenTo(CertificateHolder holder) =>
        holder is CertificateHolder.Member ? _certificates.GivenToMembers : _certificates.GivenToOperator;

    /// <summary>
    /// Whether all who will be shown a certificate of that authority trust it. A member is among them, since it also connects to itself;
    /// one that lacks a certificate has to be restarted anyway.
    /// </summary>
    private bool IsAccepted(string issuer, CertificateHolder holder)
    {
        var member = holder as CertificateHolder.Member;
        var without = holder.Has(_certificates) is null ? member?.Index : null;
        return _context.Live.Members.All(other => other.Index == without || Trusts(other, issuer))
            && (member is null || IsKnownToClients(issuer));
    }

    private bool IsKnownToClients(string issuer) =>
        _certificates.Members.IsEmpty
        || _certificates.Members.Values.Any(one => one.Issuer == issuer)
        || _clients.All(client => client.Has(_certificates) is { IsTakenUp: true } has && IsAmong(has.Trusted, issuer));

    /// <summary>A member without certificates, or that does not run, is shown none.</summary>
    private static bool Trusts(MemberLive member, string issuer) =>
        (member.StatefulSet?.Trusted is not { } next || IsAmong(next, issuer))
        && (member.Pod?.Trusted is not { } now || IsAmong(now, issuer));

    private static bool IsAmong(string? keys, string key) => keys?.Split(',').Contains(key) == true;

    /// <summary>
    /// Returns whether one of the names in a certificate covers another name (RFC 6125, 6.4.3: a wildcard stands for one label).
    /// </summary>
    public static bool Covers(string certificate, string name) =>
        certificate
            .Split(',')
            .Any(one => one == name || (one.StartsWith("*.", StringComparison.Ordinal) && name[(name.IndexOf('.') + 1)..] == one[2..]));
}
