using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>Reports certificate Secrets that were deleted or edited. The entries name keys, and never contain their values.</summary>
internal static class CertificateDrift
{
    private const string Reissued = "reissued";

    public static IEnumerable<DriftFact> Detect(KubernetesView view, EtcdTarget target, EtcdLive live)
    {
        // Certificates are issued before any member uses TLS and before a user is created, so these Secrets must have existed.
        var tlsMembers = live.Members.Where(member => UsesTls(member) || HasUsedPeerTls(live, member)).ToArray();
        var tls = target.Spec.Tls;
        var certificates = live.Certificates;
        if (tls is null || tlsMembers.Length == 0 || certificates?.Authority is null)
        {
            return [];
        }

        var authority = certificates.Authority;
        var names = new EtcdNames(live.Cluster);
        var facts = new List<DriftFact>();
        var isGeneratedCaBroken = tls.ExternalSecret is null && authority.Error is not null;
        if (isGeneratedCaBroken)
        {
            facts.Add(CreateBrokenCaFact(names));
        }

        var comparer = new SecretComparer(view, live.Cluster.Namespace, authority);
        facts.AddRange(comparer.FindDrift(names.OperatorCertificate, certificates.Operator, isClient: true));
        facts.AddRange(comparer.FindDrift(names.ClientCertificate, certificates.Clients, isClient: true));
        foreach (var userName in ListUsersWithOwnSecret(target, live))
        {
            var certificate = certificates.Users.GetValueOrDefault(userName);
            facts.AddRange(comparer.FindDrift(names.GetUserSecretName(userName), certificate, isClient: true));
        }

        foreach (var member in tlsMembers)
        {
            var certificate = certificates.Members.GetValueOrDefault(member.Index);
            facts.AddRange(comparer.FindDrift(names.GetMemberSecretName(member.Index), certificate, isClient: false));
        }

        return facts;
    }

    private static DriftFact CreateBrokenCaFact(EtcdNames names)
    {
        var missingCa = ObjectDrift.CreateMissingObjectFact($"Secret/{names.Authority}", "restore the Secret, or change spec.tls.rotate");
        return missingCa with { Live = "missing or unusable" };
    }

    private static bool UsesTls(MemberLive member) => (member.StatefulSet?.TrustedKeys ?? member.Pod?.TrustedKeys) is not null;

    private static bool HasUsedPeerTls(EtcdLive live, MemberLive member) =>
        member.Claim is not null && live.Record!.Encrypted is { } encrypted && encrypted.Indexes.Contains(member.Index);

    private static IEnumerable<string> ListUsersWithOwnSecret(EtcdTarget target, EtcdLive live)
    {
        var declaredUserNames = (target.Spec.Auth?.Users ?? []).Select(user => user.Name);
        return declaredUserNames.Where(userName => userName != EtcdAuth.Client && live.Auth?.FindUser(userName) is not null);
    }

    /// <summary>A member does not use its Secret's trust bundle, so the operator does not keep that copy current.</summary>
    private static string[] ListPossiblyEditedKeys(IssuedCertificate certificate, AuthorityLive authority, bool isClient)
    {
        if (!authority.TrustedKeys.Contains(certificate.Issuer))
        {
            return [CertificateSecret.CertificateKey, CertificateSecret.PrivateKey];
        }

        return isClient && certificate.TrustedKeys != authority.TrustedKeys ? [CertificateSecret.TrustKey] : [];
    }

    private static IEnumerable<DriftFact> FindEditedKeys(V1Secret secret, string[] suspectKeys)
    {
        foreach (var key in suspectKeys)
        {
            var owners = new FieldOwners(secret.Metadata);
            var path = FieldPath.Root.WithField("data").WithField(key);
            if (!RestoredObject.IsFromOperator(secret, path))
            {
                yield return new DriftFact(
                    Target: $"Secret/{secret.Name()}",
                    Path: $"{path}",
                    DriftClass.Drift,
                    Git: "issued",
                    Live: "edited",
                    Actor: owners.FindOtherManager(path),
                    Reverts: false,
                    Action: Reissued
                );
            }
        }
    }

    private sealed class SecretComparer(KubernetesView view, string @namespace, AuthorityLive authority)
    {
        public IEnumerable<DriftFact> FindDrift(string secretName, IssuedCertificate? certificate, bool isClient)
        {
            if (certificate is not null && view.Secrets?.Find(@namespace, secretName) is { } secret)
            {
                return FindEditedKeys(secret, ListPossiblyEditedKeys(certificate, authority, isClient));
            }

            return [ObjectDrift.CreateMissingObjectFact($"Secret/{secretName}", Reissued)];
        }
    }
}
