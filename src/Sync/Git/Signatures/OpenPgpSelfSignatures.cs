using Org.BouncyCastle.Bcpg.OpenPgp;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>
/// Reads a key's expiration time and subkey capabilities from its self-signatures. A third party can attach signatures to a published key,
/// so only signatures by the primary key are accepted. As in GnuPG, the newest self-signature takes precedence.
/// </summary>
internal static class OpenPgpSelfSignatures
{
    /// <returns>The expiration time, or null if the key does not expire.</returns>
    public static DateTimeOffset? FindExpiry(PgpPublicKey primaryKey)
    {
        // A direct-key signature takes precedence over the certifications of user IDs.
        var directSignature = FindNewestValidSignature(primaryKey.GetSignaturesOfType(PgpSignature.DirectKey), primaryKey, signature =>
            signature.VerifyCertification(primaryKey)
        );
        var certifications = primaryKey
            .GetUserIds()
            .Select(userId => FindCertification(userId, primaryKey))
            .OfType<UserIdCertification>()
            .ToList();

        // Ignore revoked user IDs, unless all user IDs are revoked. In that case, their expiration times still apply to the key.
        var unrevokedCertifications = certifications.FindAll(certification => !certification.IsRevoked);
        var effectiveCertifications = unrevokedCertifications.Count > 0 ? unrevokedCertifications : certifications;
        var userIdSignatures = effectiveCertifications.Select(certification => certification.Signature);
        PgpSignature?[] selfSignatures = [directSignature, .. userIdSignatures.OrderByDescending(signature => signature.CreationTime)];
        return selfSignatures.Select(signature => ReadExpiry(signature, primaryKey)).FirstOrDefault(expiry => expiry is not null);
    }

    /// <returns>The newest binding signature, or null if the primary key has not signed the subkey.</returns>
    public static PgpSignature? FindBinding(PgpPublicKey subkey, PgpPublicKey primaryKey) =>
        FindNewestValidSignature(subkey.GetSignaturesOfType(PgpSignature.SubkeyBinding), primaryKey, signature =>
            signature.VerifyCertification(primaryKey, subkey)
        );

    /// <returns>The key expiration time that the signature specifies, or null if it specifies no expiration.</returns>
    public static DateTimeOffset? ReadExpiry(PgpSignature? signature, PgpPublicKey key)
    {
        var lifetimeSeconds = signature?.GetHashedSubPackets()?.GetKeyExpirationTime() ?? 0;
        return lifetimeSeconds > 0 ? ToUtc(key.CreationTime).AddSeconds(lifetimeSeconds) : null;
    }

    /// <summary>
    /// Returns true if a subkey has the signing flag and a valid back signature, which proves that the subkey belongs to the primary key.
    /// Without the back signature, an attacker could bind another user's subkey to the attacker's primary key.
    /// </summary>
    public static bool MaySign(PgpSignature binding, PgpPublicKey subkey, PgpPublicKey primaryKey)
    {
        var hasSigningFlag = (binding.GetHashedSubPackets().GetKeyFlags() & PgpKeyFlags.CanSign) != 0;
        return hasSigningFlag && ListEmbeddedSignatures(binding).Any(signature => IsValidBackSignature(signature, subkey, primaryKey));
    }

    public static DateTimeOffset ToUtc(DateTime time) => new(DateTime.SpecifyKind(time, DateTimeKind.Utc));

    /// <summary>Returns the newest certification of a user ID, and whether the key's owner revoked the ID afterward.</summary>
    private static UserIdCertification? FindCertification(string userId, PgpPublicKey primaryKey)
    {
        bool VerifyForUserId(PgpSignature signature) => signature.VerifyCertification(userId, primaryKey);

        var certifications = primaryKey.GetSignaturesForId(userId).Where(signature => signature.IsCertification());
        var newestCertification = FindNewestValidSignature(certifications, primaryKey, VerifyForUserId);
        var revocations = primaryKey
            .GetSignaturesForId(userId)
            .Where(signature => signature.SignatureType == PgpSignature.CertificationRevocation);
        var newestRevocation = FindNewestValidSignature(revocations, primaryKey, VerifyForUserId);
        if (newestCertification is null)
        {
            return null;
        }

        var isRevoked = newestRevocation is not null && newestRevocation.CreationTime >= newestCertification.CreationTime;
        return new(newestCertification, isRevoked);
    }

    private static bool IsValidBackSignature(PgpSignature signature, PgpPublicKey subkey, PgpPublicKey primaryKey) =>
        signature.SignatureType == PgpSignature.PrimaryKeyBinding
        && IsSignedBy(signature, subkey, backSignature => backSignature.VerifyCertification(primaryKey, subkey));

    private static PgpSignature? FindNewestValidSignature(
        IEnumerable<PgpSignature> signatures,
        PgpPublicKey signer,
        Func<PgpSignature, bool> verify
    ) =>
        signatures
            .Where(signature => signature.KeyId == signer.KeyId && IsSignedBy(signature, signer, verify))
            .MaxBy(signature => signature.CreationTime);

    private static IEnumerable<PgpSignature> ListEmbeddedSignatures(PgpSignature binding)
    {
        PgpSignatureSubpacketVector?[] subpackets = [binding.GetHashedSubPackets(), binding.GetUnhashedSubPackets()];
        var signatureLists = subpackets.Select(packets => packets?.GetEmbeddedSignatures()).OfType<PgpSignatureList>();
        foreach (var signatures in signatureLists)
        {
            for (var index = 0; index < signatures.Count; index++)
            {
                yield return signatures[index];
            }
        }
    }

    private static bool IsSignedBy(PgpSignature signature, PgpPublicKey key, Func<PgpSignature, bool> verify)
    {
        signature.InitVerify(key);
        return verify(signature);
    }

    private sealed record UserIdCertification(PgpSignature Signature, bool IsRevoked);
}
