using Org.BouncyCastle.Bcpg.OpenPgp;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>
/// Reads a key's expiration time and subkey capabilities from its self-signatures. A third party can attach signatures to a published key,
/// so only signatures by the primary key are accepted. As in GnuPG, the newest self-signature takes precedence.
/// </summary>
internal static class OpenPgpSelfSignatures
{
    /// <returns>The expiration time, or null if the key does not expire.</returns>
    public static DateTimeOffset? EndOf(PgpPublicKey primary)
    {
        // A direct-key signature takes precedence over the certifications of user IDs.
        var ofKey = Newest(primary.GetSignaturesOfType(PgpSignature.DirectKey), primary, made => made.VerifyCertification(primary));
        var all = primary.GetUserIds().Select(name => StatementOn(name, primary)).Where(name => name.Made is not null).ToList();

        // Ignore revoked user IDs, unless all user IDs are revoked. In that case, their expiration times still apply to the key.
        var counted = all.TrueForAll(name => name.IsRevoked) ? all : all.Where(name => !name.IsRevoked);
        var ofNames = counted.Select(name => name.Made).OrderByDescending(made => made!.CreationTime);
        return ((PgpSignature?[])[ofKey, .. ofNames]).Select(made => EndIn(made, primary)).FirstOrDefault(end => end is not null);
    }

    /// <returns>The newest binding signature, or null if the primary key has not signed the subkey.</returns>
    public static PgpSignature? BindingOf(PgpPublicKey subkey, PgpPublicKey primary) =>
        Newest(subkey.GetSignaturesOfType(PgpSignature.SubkeyBinding), primary, made => made.VerifyCertification(primary, subkey));

    /// <returns>The key expiration time that the signature specifies, or null if it specifies no expiration.</returns>
    public static DateTimeOffset? EndIn(PgpSignature? statement, PgpPublicKey key) =>
        statement?.GetHashedSubPackets()?.GetKeyExpirationTime() is > 0 and var seconds ? Utc(key.CreationTime).AddSeconds(seconds) : null;

    /// <summary>
    /// Returns true if a subkey has the signing flag and a valid back signature, which proves that the subkey belongs to the primary key.
    /// Without the back signature, an attacker could bind another user's subkey to the attacker's primary key.
    /// </summary>
    public static bool MaySign(PgpSignature binding, PgpPublicKey subkey, PgpPublicKey primary) =>
        (binding.GetHashedSubPackets().GetKeyFlags() & PgpKeyFlags.CanSign) != 0
        && ((PgpSignatureSubpacketVector?[])[binding.GetHashedSubPackets(), binding.GetUnhashedSubPackets()])
            .Select(packets => packets?.GetEmbeddedSignatures())
            .OfType<PgpSignatureList>()
            .SelectMany(list => Enumerable.Range(0, list.Count).Select(index => list[index]))
            .Any(made =>
                made.SignatureType == PgpSignature.PrimaryKeyBinding
                && IsBy(made, subkey, agreement => agreement.VerifyCertification(primary, subkey))
            );

    public static DateTimeOffset Utc(DateTime time) => new(DateTime.SpecifyKind(time, DateTimeKind.Utc));

    /// <summary>Returns the newest certification of a user ID, and whether the key's owner revoked the ID afterward.</summary>
    private static (PgpSignature? Made, bool IsRevoked) StatementOn(string name, PgpPublicKey primary)
    {
        var certified = NewestOf(made => made.IsCertification());
        var revoked = NewestOf(made => made.SignatureType == PgpSignature.CertificationRevocation);
        return (certified, revoked?.CreationTime >= certified?.CreationTime);

        PgpSignature? NewestOf(Func<PgpSignature, bool> isOfKind) =>
            Newest(primary.GetSignaturesForId(name).Where(isOfKind), primary, made => made.VerifyCertification(name, primary));
    }

    private static PgpSignature? Newest(IEnumerable<PgpSignature> signatures, PgpPublicKey by, Func<PgpSignature, bool> verify) =>
        signatures.Where(made => made.KeyId == by.KeyId && IsBy(made, by, verify)).MaxBy(made => made.CreationTime);

    private static bool IsBy(PgpSignature made, PgpPublicKey key, Func<PgpSignature, bool> verify)
    {
        made.InitVerify(key);
        return verify(made);
    }
}
