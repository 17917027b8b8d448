using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Certificates;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Reports certificate Secrets that were deleted or edited. The entries name keys, and never contain their values.</summary>
internal static class CertificateDrift
{
    private const string Reissued = "reissued";

    public static IEnumerable<DriftFact> Detect(KubernetesView view, EtcdTarget target, EtcdLive live)
    {
        // Certificates are issued before any member uses TLS and before a user is created, so these Secrets must have existed.
        static bool UsesTls(MemberLive member) => (member.StatefulSet?.Trusted ?? member.Pod?.Trusted) is not null;
        bool UsedPeerTls(MemberLive member) => member.Claim is not null && live.Record!.Encrypted?.Indexes.Contains(member.Index) == true;
        var members = live.Members.Where(member => UsesTls(member) || UsedPeerTls(member)).ToArray();
        if (target.Spec.Tls is not { } tls || members.Length == 0 || live.Certificates is not { Authority: { } authority } certificates)
        {
            return [];
        }

        var names = new EtcdNames(live.Cluster);
        var users = (target.Spec.Auth?.Users ?? [])
            .Select(user => user.Name)
            .Where(name => name != EtcdAuth.Client && live.Auth?.FindUser(name) is not null);
        var isOwnCaBroken = tls.ExternalSecret is null && authority.Error is not null;
        var missingCa = ObjectDrift.DescribeMissing($"Secret/{names.Authority}", "restore the Secret, or change spec.tls.rotate");
        return
        [
            .. isOwnCaBroken ? [missingCa with { Live = "missing or unusable" }] : Array.Empty<DriftFact>(),
            .. CompareSecret(names.OperatorCertificate, certificates.Operator, isClient: true),
            .. CompareSecret(names.ClientCertificate, certificates.Clients, isClient: true),
            .. users.SelectMany(user =>
                CompareSecret(names.GetUserSecretName(user), certificates.Users.GetValueOrDefault(user), isClient: true)
            ),
            .. members.SelectMany(member =>
                CompareSecret(
                    names.GetMemberSecretName(member.Index),
                    certificates.Members.GetValueOrDefault(member.Index),
                    isClient: false
                )
            ),
        ];

        IEnumerable<DriftFact> CompareSecret(string name, CertificateLive? certificate, bool isClient) =>
            certificate is not null && view.Secrets?.Find(live.Cluster.Namespace, name) is { } secret
                ? FindEditedKeys(secret, ListSuspectKeys(certificate, authority, isClient))
                : [ObjectDrift.DescribeMissing($"Secret/{name}", Reissued)];
    }

    /// <summary>A member does not use its Secret's trust bundle, so the operator does not keep that copy current.</summary>
    private static string[] ListSuspectKeys(CertificateLive certificate, AuthorityLive authority, bool isClient)
    {
        if (!authority.Trusted.Contains(certificate.Issuer))
        {
            return [CertificateSecret.CertificateKey, CertificateSecret.PrivateKey];
        }

        return isClient && certificate.Trusted != authority.Trusted ? [CertificateSecret.TrustKey] : [];
    }

    private static IEnumerable<DriftFact> FindEditedKeys(V1Secret secret, string[] suspectKeys) =>
        from key in suspectKeys
        let owners = new FieldOwners(secret.Metadata)
        let path = FieldPath.Root.WithField("data").WithField(key)
        where !RestoredObject.IsFromOperator(secret, path)
        select new DriftFact(
            $"Secret/{secret.Name()}",
            $"{path}",
            DriftClass.Drift,
            "issued",
            "edited",
            owners.FindOtherManager(path),
            Reverts: false,
            Reissued
        );
}
