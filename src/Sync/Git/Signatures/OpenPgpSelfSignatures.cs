using Org.BouncyCastle.Bcpg.OpenPgp;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>
/// What the owner of a key has signed about it: until when it counts, and what a subkey may do. Whoever can add to a key that is published
/// can add such statements, so only those count that the primary key has made. The newest holds, as in GnuPG.
/// </summary>
internal static class OpenPgpSelfSignatures
{
    /// <returns>Null where the key has no end.</returns>
    public static DateTimeOffset? EndOf(PgpPublicKey primary)
    {
        // What is said of the key itself comes before what is said beside one of its names.
        var ofKey = Newest(primary.GetSignaturesOfType(PgpSignature.DirectKey), primary, made => made.VerifyCertification(primary));
        var all = primary.GetUserIds().Select(name => StatementOn(name, primary)).Where(name => name.Made is not null).ToList();

        // A key whose names are all revoked keeps the end that they had.
        var counted = all.TrueForAll(name => name.IsRevoked) ? all : all.Where(name => !name.IsRevoked);
        var ofNames = counted.Select(name => name.Made).OrderByDescending(made => made!.CreationTime);
        return ((PgpSignature?[])[ofKey, .. ofNames]).Select(made => EndIn(made, primary)).FirstOrDefault(end => end is not null);
    }

    /// <returns>Null where the primary key has not made it one of its own.</returns>
    public static PgpSignature? BindingOf(PgpPublicKey subkey, PgpPublicKey primary) =>
        Newest(subkey.GetSignaturesOfType(PgpSignature.SubkeyBinding), primary, made => made.VerifyCertification(primary, subkey));

    /// <returns>Null where it sets no end.</returns>
    public static DateTimeOffset? EndIn(PgpSignature? statement, PgpPublicKey key) =>
        statement?.GetHashedSubPackets()?.GetKeyExpirationTime() is > 0 and var seconds ? Utc(key.CreationTime).AddSeconds(seconds) : null;

    /// <summary>Whether a subkey is for signing, and has itself agreed to belong to the primary key: else anybody could put somebody
    /// else's below his own.</summary>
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

    /// <summary>Returns the newest certification of a user id, and whether the owner has revoked the id since.</summary>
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
