using Org.BouncyCastle.Bcpg;
using Org.BouncyCastle.Bcpg.OpenPgp;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>
/// Verifies signatures against the OpenPGP keys in a file. A key is trusted until it is removed from the file, expires or is revoked. A key
/// must be valid now, not just at the time of signing, because the holder of an expired key could backdate a signature.
/// </summary>
internal sealed class OpenPgpKeys
{
    private const string Header = "-----BEGIN PGP PUBLIC KEY BLOCK-----";
    private const string RevokedKeyError = "has been revoked";

    private readonly ImmutableArray<PgpPublicKeyRing> _keyRings;
    private readonly string _file;
    private readonly DateTimeOffset _now;

    private OpenPgpKeys(string file, ImmutableArray<PgpPublicKeyRing> keyRings, DateTimeOffset now) =>
        (_file, _keyRings, _now) = (file, keyRings, now);

    /// <exception cref="IOException">The file is unreadable or contains no keys.</exception>
    public static async Task<OpenPgpKeys> ReadAsync(string file, DateTimeOffset now, CancellationToken cancellationToken)
    {
        // Users concatenate exported keys, but the parser stops after the first armored block. Parse each block separately.
        var blocks = (await File.ReadAllTextAsync(file, cancellationToken)).Split(Header)[1..];
        try
        {
            var keyRings = blocks
                .SelectMany(block => ParseKeyRings(Header + block))
                // Merge duplicate keys, because a newer export of the same key may contain a new expiration date or a revocation.
                .GroupBy(keyRing => Convert.ToHexString(keyRing.GetPublicKey().GetFingerprint()))
                .Select(copies => copies.Aggregate(PgpPublicKeyRing.Join))
                .ToImmutableArray();
            if (keyRings.IsEmpty)
            {
                throw new IOException($"{file} contains no OpenPGP keys. Export a key with gpg --export --armor");
            }

            return new(file, keyRings, now);
        }
        catch (PgpException exception)
        {
            throw new IOException($"{file} contains an invalid OpenPGP key: {exception.Message}", exception);
        }
    }

    /// <returns>The reason that the signature is rejected, or null if it is valid.</returns>
    public string? FindSignatureError(GitSignature signature)
    {
        try
        {
            using var armor = new ArmoredInputStream(AsStream(signature.Text));
            var packets = new PgpObjectFactory(armor);
            if (packets.NextPgpObject() is not PgpSignatureList { Count: 1 } signatures)
            {
                return TrustedKeys.InvalidSignature;
            }

            var hasTrailingPacket = packets.NextPgpObject() is not null;
            return hasTrailingPacket ? TrustedKeys.InvalidSignature : FindSignatureError(signatures[0], signature.Payload);
        }
#pragma warning disable CA1031 // The signature is untrusted input, so any parser exception means that it is invalid.
        catch (Exception)
#pragma warning restore CA1031
        {
            return TrustedKeys.InvalidSignature;
        }
    }

    private string? FindSignatureError(PgpSignature signature, string payload)
    {
        var keyRing = _keyRings.FirstOrDefault(keyRing => keyRing.GetPublicKey(signature.KeyId) is not null);
        if (keyRing is null)
        {
            return $"the OpenPGP signing key {signature.KeyId:X16} is not listed in {_file}";
        }

        var signingKey = keyRing.GetPublicKey(signature.KeyId);
        var primaryKey = keyRing.GetPublicKey();
        if (FindSigningKeyError(signingKey, primaryKey) is { } keyError)
        {
            return $"the OpenPGP signing key {signature.KeyId:X16} {keyError}";
        }

        return FindVerificationError(signature, signingKey, payload);
    }

    private string? FindSigningKeyError(PgpPublicKey signingKey, PgpPublicKey primaryKey)
    {
        if (FindPrimaryKeyError(primaryKey) is { } primaryKeyError)
        {
            return primaryKeyError;
        }

        return signingKey.IsMasterKey ? null : FindSubkeyError(signingKey, primaryKey);
    }

    private string? FindVerificationError(PgpSignature signature, PgpPublicKey key, string payload)
    {
        if (signature.HashAlgorithm is not (HashAlgorithmTag.Sha256 or HashAlgorithmTag.Sha384 or HashAlgorithmTag.Sha512))
        {
            return $"the signature uses a weak hash algorithm ({signature.HashAlgorithm}). Sign with SHA-256 or stronger";
        }

        var lifetimeSeconds = signature.GetHashedSubPackets()?.GetSignatureExpirationTime() ?? 0;
        if (lifetimeSeconds > 0)
        {
            var expiry = OpenPgpSelfSignatures.ToUtc(signature.CreationTime).AddSeconds(lifetimeSeconds);
            if (expiry <= _now)
            {
                return $"the signature expired on {FormatDate(expiry)}. Create a new signature";
            }
        }

        signature.InitVerify(key);
        signature.Update(Encoding.UTF8.GetBytes(payload));
        var isValid = signature.SignatureType == PgpSignature.BinaryDocument && signature.Verify();
        return isValid ? null : TrustedKeys.InvalidSignature;
    }

    /// <returns>A sentence fragment that explains why the key is rejected, or null if the key is valid.</returns>
    private string? FindPrimaryKeyError(PgpPublicKey primaryKey) =>
        primaryKey.HasRevocation() ? RevokedKeyError : FindExpiryError(OpenPgpSelfSignatures.FindExpiry(primaryKey));

    /// <returns>A sentence fragment that explains why the subkey is rejected, or null if the subkey is valid.</returns>
    private string? FindSubkeyError(PgpPublicKey subkey, PgpPublicKey primaryKey)
    {
        if (subkey.HasRevocation())
        {
            return RevokedKeyError;
        }

        if (OpenPgpSelfSignatures.FindBinding(subkey, primaryKey) is not { } binding)
        {
            return "is not signed by its primary key";
        }

        if (!OpenPgpSelfSignatures.MaySign(binding, subkey, primaryKey))
        {
            return "is a subkey without the signing capability";
        }

        return FindExpiryError(OpenPgpSelfSignatures.ReadExpiry(binding, subkey));
    }

    private string? FindExpiryError(DateTimeOffset? expiry) =>
        expiry <= _now
            ? $"expired on {FormatDate(expiry.Value)}. Extend the key's expiration date, and export the key to {_file} again"
            : null;

    private static IEnumerable<PgpPublicKeyRing> ParseKeyRings(string armoredBlock) =>
        new PgpPublicKeyRingBundle(PgpUtilities.GetDecoderStream(AsStream(armoredBlock))).GetKeyRings();

    private static string FormatDate(DateTimeOffset time) => time.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static MemoryStream AsStream(string text) => new(Encoding.UTF8.GetBytes(text));
}
