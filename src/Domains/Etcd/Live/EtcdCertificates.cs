using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Reads what a cluster's Secrets hold, as far as it may be known to everybody.</summary>
internal sealed class EtcdCertificates(ObjectsByName<V1Secret> secrets, EtcdNames names, OwnerId owner, DateTimeOffset now)
{
    /// <summary>
    /// After that long every kubelet has given a changed Secret to the pods that mount it: its period of synchronisation, and the age of
    /// its cache (https://kubernetes.io/docs/concepts/configuration/secret/#mounted-secrets-are-updated-automatically).
    /// </summary>
    private static readonly TimeSpan Projection = TimeSpan.FromMinutes(2);

    /// <param name="trusted">Each different list of authorities that members were started with, in PEM. Empty if none has
    /// certificates.</param>
    /// <param name="tls">What the accepted document says. Null for plain text.</param>
    /// <param name="outside">Secrets that the document names; null where this operator makes all.</param>
    /// <param name="shown">Serial number of the certificate that a member shows; null where it shows none to clients.</param>
    /// <param name="successor">The same of the document by which a successor is to take over. Null if none is.</param>
    public CertificatesLive Read(
        IReadOnlyCollection<string> trusted,
        EtcdTls? tls,
        OutsideSecrets? outside,
        Func<int, string?> shown,
        (EtcdTls? Tls, OutsideSecrets? Outside)? successor = null
    )
    {
        var authorities = new EtcdAuthorities(names, Find(names.Authority), tls, outside, now);
        var named = secrets.Beginning(names.Cluster.Namespace, $"{names.Cluster.Name}-").Select(secret => secret.Key.Name).ToList();
        var members = named
            .Select(names.IndexOfCertificate)
            .OfType<int>()
            .Select(index => (Index: index, Certificate: Certificate(names.MemberCertificate(index), authorities.Signer, shown(index))))
            .Where(member => member.Certificate is not null)
            .ToImmutableSortedDictionary(member => member.Index, member => member.Certificate!);
        var clients = Certificate(names.ClientCertificate, authorities.Signer);
        var own = Certificate(names.OperatorCertificate, authorities.Signer);
        if (own is not null)
        {
            // It is read again for each connection.
            own = own with
            {
                IsTakenUp = true,
                Rotation = TrustHistory.Read(Find(names.OperatorCertificate)!)?.Rotation,
            };
        }

        var users = named
            .Select(names.UserOfCertificate)
            .OfType<string>()
            .Select(user => (User: user, Certificate: Certificate(names.UserCertificate(user), authorities.Signer)))
            .Where(user => user.Certificate is not null)
            .ToImmutableSortedDictionary(user => user.User, user => user.Certificate!, StringComparer.Ordinal);
        CertificateLive[] all = [.. members.Values.Concat(users.Values).Append(clients).Append(own).OfType<CertificateLive>()];
        var use = new TrustInUse(
            Known(trusted),
            [.. all.Select(one => one.Issuer)],
            all.All(one => one.IsTakenUp),
            Copies.Select(TrustHistory.Read).FirstOrDefault(history => history is not null)
        );
        var authority = authorities.Read(use);
        return new()
        {
            Authority = authority,
            OfSuccessor = successor is { Tls: { } next }
                ? new EtcdAuthorities(names, Find(names.Authority), next, successor.Value.Outside, now).Read(use)
                : null,
            Stored = authorities.Stored,
            GivenToMembers = authority is { Fault: null } && outside?.Member?.Secret is { } member ? Certificate(member) : null,
            GivenToOperator = authority is { Fault: null } && outside?.Client?.Secret is { } client ? Certificate(client) : null,
            Members = members,
            Clients = clients,
            Users = users,
            Operator = own,
        };
    }

    /// <summary>Returns the identity with which this operator connects to members. Null if it has none.</summary>
    public EtcdIdentity? Identity() =>
        Find(names.OperatorCertificate) is { } secret
        && CertificateSecret.PairIn(secret) is { } pair
        && CertificateSecret.TextOf(secret, CertificateSecret.TrustKey) is { } trust
            ? new(pair, trust)
            : null;

    /// <summary>The Secrets that say whom to trust, in the order in which they are written.</summary>
    private IEnumerable<V1Secret> Copies =>
        new[] { names.OperatorCertificate, names.ClientCertificate }
            .Concat(
                secrets
                    .Beginning(names.Cluster.Namespace, $"{names.Cluster.Name}-")
                    .Select(secret => secret.Key.Name)
                    .Where(name => names.UserOfCertificate(name) is not null || names.IndexOfCertificate(name) is not null)
            )
            .Select(Find)
            .OfType<V1Secret>();

    /// <summary>
    /// Those in the longest list first, which is the newest while members are restarted one by one. Where no member runs, the list that the
    /// operator has.
    /// </summary>
    private (string KeyId, string Pem)[] Known(IReadOnlyCollection<string> trusted)
    {
        var lists =
            trusted.Count > 0
                ? trusted.OrderByDescending(list => list.Length)
                : Copies.Select(secret => CertificateSecret.TextOf(secret, CertificateSecret.TrustKey)).OfType<string>().Take(1);
        return [.. lists.SelectMany(TrustBundle.Read).DistinctBy(one => one.KeyId)];
    }

    /// <param name="signer">Who would sign the next one. Null if nobody here can.</param>
    private CertificateLive? Certificate(string name, OpenedAuthority? signer, string? shown = null) =>
        Find(name) is { } secret ? Certificate(secret, signer, shown) : null;

    private CertificateLive Certificate(V1Secret secret, OpenedAuthority? signer = null, string? shown = null)
    {
        if (StoredCertificate.Read(secret) is not { } certificate)
        {
            return new("", "", "", "") { IsDue = true };
        }

        return new(certificate.Serial, certificate.Issuer, certificate.Names, certificate.Trusted)
        {
            Expires = certificate.Expires,
            Renews = CertificateAuthority.RenewalOf(certificate.Begins, certificate.Expires),
            IsDue = IsDue(certificate, signer),
            IsTakenUp = shown is not null ? shown == certificate.Serial : now >= WrittenAt(secret) + Projection,
        };
    }

    /// <summary>It is time for another one, and that would be valid for longer, or earlier.</summary>
    private bool IsDue(StoredCertificate certificate, OpenedAuthority? signer)
    {
        if (now >= certificate.Expires)
        {
            return true;
        }

        if (now < certificate.Begins)
        {
            // It was made while the operator's clock was ahead.
            return signer is null || signer.Begins < certificate.Begins;
        }

        return now >= CertificateAuthority.RenewalOf(certificate.Begins, certificate.Expires)
            && (signer is null || certificate.Expires < signer.Expires);
    }

    /// <summary>
    /// When this operator wrote it last, by its own clock. Secrets of the first release do not say it; there the API server's clock counts.
    /// </summary>
    private DateTimeOffset WrittenAt(V1Secret secret) =>
        TrustHistory.Read(secret) is { Written: var written } && written <= now
            ? written
            : secret.Metadata.ManagedFields?.Where(entry => entry.Manager == ObjectLabels.FieldManager).Max(entry => entry.Time)
                ?? secret.Metadata.CreationTimestamp
                ?? DateTimeOffset.MinValue;

    /// <summary>Returns a Secret of this cluster. A Prometheus may have one whose name looks like it.</summary>
    private V1Secret? Find(string name) =>
        secrets.TryGetValue(new(names.Cluster.Namespace, name), out var secret)
        && Ownership.IsOurs(secret.Metadata, owner)
        && (secret.GetLabel(ObjectLabels.Cluster) ?? names.Cluster.Name) == names.Cluster.Name
            ? secret
            : null;
}
