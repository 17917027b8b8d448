using System.Text;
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

    private readonly ImmutableArray<PgpPublicKeyRing> _keys;
    private readonly string _file;
    private readonly DateTimeOffset _now;

    private OpenPgpKeys(string file, ImmutableArray<PgpPublicKeyRing> keys, DateTimeOffset now) => (_file, _keys, _now) = (file, keys, now);

    /// <exception cref="IOException">The file is unreadable or contains no keys.</exception>
    public static async Task<OpenPgpKeys> ReadAsync(string file, DateTimeOffset now, CancellationToken cancellationToken)
    {
        // Users concatenate exported keys, but the parser stops after the first armored block. Parse each block separately.
        var blocks = (await File.ReadAllTextAsync(file, cancellationToken)).Split(Header)[1..];
        try
        {
            var keys = blocks
                .SelectMany(block => new PgpPublicKeyRingBundle(PgpUtilities.GetDecoderStream(AsStream(Header + block))).GetKeyRings())
                // Merge duplicate keys, because a newer export of the same key may contain a new expiration date or a revocation.
                .GroupBy(keyRing => Convert.ToHexString(keyRing.GetPublicKey().GetFingerprint()))
                .Select(copies => copies.Aggregate(PgpPublicKeyRing.Join))
                .ToImmutableArray();
            if (keys.IsEmpty)
            {
                throw new IOException($"{file} contains no OpenPGP keys. Export a key with gpg --export --armor");
            }

            return new(file, keys, now);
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
            return packets.NextPgpObject() is PgpSignatureList { Count: 1 } signatures && packets.NextPgpObject() is null
                ? FindSignatureError(signatures[0], signature.Payload)
                : TrustedKeys.InvalidSignature;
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
        var keyRing = _keys.FirstOrDefault(keyRing => keyRing.GetPublicKey(signature.KeyId) is not null);
        if (keyRing is null)
        {
            return $"the OpenPGP signing key {signature.KeyId:X16} is not listed in {_file}";
        }

        var key = keyRing.GetPublicKey(signature.KeyId);
        var primary = keyRing.GetPublicKey();
        var reason = FindKeyError(primary, null);
        reason ??= key.IsMasterKey ? null : FindKeyError(key, primary);
        if (reason is not null)
        {
            return $"the OpenPGP signing key {signature.KeyId:X16} {reason}";
        }

        return FindVerificationError(signature, key, payload);
    }

    private string? FindVerificationError(PgpSignature signature, PgpPublicKey key, string payload)
    {
        if (signature.HashAlgorithm is not (HashAlgorithmTag.Sha256 or HashAlgorithmTag.Sha384 or HashAlgorithmTag.Sha512))
        {
            return $"the signature uses a weak hash algorithm ({signature.HashAlgorithm}). Sign with SHA-256 or stronger";
        }

        if (signature.GetHashedSubPackets()?.GetSignatureExpirationTime() is > 0 and var seconds)
        {
            var expiry = OpenPgpSelfSignatures.ToUtc(signature.CreationTime).AddSeconds(seconds);
            if (expiry <= _now)
            {
                return $"the signature expired on {FormatDate(expiry)}. Create a new signature";
            }
        }

        signature.InitVerify(key);
        signature.Update(Encoding.UTF8.GetBytes(payload));
        return signature.SignatureType == PgpSignature.BinaryDocument && signature.Verify() ? null : TrustedKeys.InvalidSignature;
    }

    /// <param name="primary">The primary key if <c>key</c> is a subkey, otherwise null.</param>
    /// <returns>A sentence fragment that explains why the key is rejected, or null if the key is valid.</returns>
    private string? FindKeyError(PgpPublicKey key, PgpPublicKey? primary)
    {
        if (key.HasRevocation())
        {
            return "has been revoked";
        }

        var expiry = primary is null ? OpenPgpSelfSignatures.FindExpiry(key) : null;
        if (primary is not null)
        {
            if (OpenPgpSelfSignatures.FindBinding(key, primary) is not { } binding)
            {
                return "is not signed by its primary key";
            }

            if (!OpenPgpSelfSignatures.MaySign(binding, key, primary))
            {
                return "is a subkey without the signing capability";
            }

            expiry = OpenPgpSelfSignatures.ReadExpiry(binding, key);
        }

        return expiry <= _now
            ? $"expired on {FormatDate(expiry.Value)}. Extend the key's expiration date, and export the key to {_file} again"
            : null;
    }

    private static string FormatDate(DateTimeOffset time) => time.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static MemoryStream AsStream(string text) => new(Encoding.UTF8.GetBytes(text));
}
