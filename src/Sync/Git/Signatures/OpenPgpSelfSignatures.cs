using Org.BouncyCastle.Bcpg.OpenPgp;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>
/// Reads a key's expiration time and subkey capabilities from its self-signatures. A third party can attach signatures to a published key,
/// so only signatures by the primary key are accepted. As in GnuPG, the newest self-signature takes precedence.
/// </summary>
internal static class OpenPgpSelfSignatures
{
    /// <returns>The expiration time, or null if the key does not expire.</returns>
    public static DateTimeOffset? FindExpiry(PgpPublicKey primary)
    {
        // A direct-key signature takes precedence over the certifications of user IDs.
        var directSignature = FindNewest(
            primary.GetSignaturesOfType(PgpSignature.DirectKey),
            primary,
            signature => signature.VerifyCertification(primary)
        );
        var userIds = primary
            .GetUserIds()
            .Select(userId => FindCertification(userId, primary))
            .Where(userId => userId.Certification is not null)
            .ToList();

        // Ignore revoked user IDs, unless all user IDs are revoked. In that case, their expiration times still apply to the key.
        var effectiveIds = userIds.TrueForAll(userId => userId.IsRevoked) ? userIds : userIds.Where(userId => !userId.IsRevoked);
        var certifications = effectiveIds.Select(userId => userId.Certification).OrderByDescending(signature => signature!.CreationTime);
        PgpSignature?[] selfSignatures = [directSignature, .. certifications];
        return selfSignatures.Select(signature => ReadExpiry(signature, primary)).FirstOrDefault(expiry => expiry is not null);
    }

    /// <returns>The newest binding signature, or null if the primary key has not signed the subkey.</returns>
    public static PgpSignature? FindBinding(PgpPublicKey subkey, PgpPublicKey primary) =>
        FindNewest(
            subkey.GetSignaturesOfType(PgpSignature.SubkeyBinding),
            primary,
            signature => signature.VerifyCertification(primary, subkey)
        );

    /// <returns>The key expiration time that the signature specifies, or null if it specifies no expiration.</returns>
    public static DateTimeOffset? ReadExpiry(PgpSignature? signature, PgpPublicKey key) =>
        signature?.GetHashedSubPackets()?.GetKeyExpirationTime() is > 0 and var seconds
            ? ToUtc(key.CreationTime).AddSeconds(seconds)
            : null;

    /// <summary>
    /// Returns true if a subkey has the signing flag and a valid back signature, which proves that the subkey belongs to the primary key.
    /// Without the back signature, an attacker could bind another user's subkey to the attacker's primary key.
    /// </summary>
    public static bool MaySign(PgpSignature binding, PgpPublicKey subkey, PgpPublicKey primary)
    {
        var hasSigningFlag = (binding.GetHashedSubPackets().GetKeyFlags() & PgpKeyFlags.CanSign) != 0;
        return hasSigningFlag && ListEmbeddedSignatures(binding).Any(IsValidBackSignature);

        bool IsValidBackSignature(PgpSignature signature) =>
            signature.SignatureType == PgpSignature.PrimaryKeyBinding
            && IsSignedBy(signature, subkey, backSignature => backSignature.VerifyCertification(primary, subkey));
    }

    public static DateTimeOffset ToUtc(DateTime time) => new(DateTime.SpecifyKind(time, DateTimeKind.Utc));

    /// <summary>Returns the newest certification of a user ID, and whether the key's owner revoked the ID afterward.</summary>
    private static (PgpSignature? Certification, bool IsRevoked) FindCertification(string userId, PgpPublicKey primary)
    {
        var certification = FindNewestMatching(signature => signature.IsCertification());
        var revocation = FindNewestMatching(signature => signature.SignatureType == PgpSignature.CertificationRevocation);
        return (certification, revocation?.CreationTime >= certification?.CreationTime);

        PgpSignature? FindNewestMatching(Func<PgpSignature, bool> isOfKind) =>
            FindNewest(
                primary.GetSignaturesForId(userId).Where(isOfKind),
                primary,
                signature => signature.VerifyCertification(userId, primary)
            );
    }

    private static PgpSignature? FindNewest(IEnumerable<PgpSignature> signatures, PgpPublicKey signer, Func<PgpSignature, bool> verify) =>
        signatures
            .Where(signature => signature.KeyId == signer.KeyId && IsSignedBy(signature, signer, verify))
            .MaxBy(signature => signature.CreationTime);

    private static IEnumerable<PgpSignature> ListEmbeddedSignatures(PgpSignature binding)
    {
        PgpSignatureSubpacketVector?[] subpackets = [binding.GetHashedSubPackets(), binding.GetUnhashedSubPackets()];
        var signatureLists = subpackets.Select(packets => packets?.GetEmbeddedSignatures()).OfType<PgpSignatureList>();
        return signatureLists.SelectMany(list => Enumerable.Range(0, list.Count).Select(index => list[index]));
    }

    private static bool IsSignedBy(PgpSignature signature, PgpPublicKey key, Func<PgpSignature, bool> verify)
    {
        signature.InitVerify(key);
        return verify(signature);
    }
}
