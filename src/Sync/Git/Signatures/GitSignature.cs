using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <param name="Text">The ASCII-armored signature.</param>
/// <param name="Payload">The signed payload, which is the commit or tag without its signature.</param>
internal sealed record GitSignature(string Text, string Payload)
{
    private const string SshHeader = "-----BEGIN SSH SIGNATURE-----";

    private const string OpenPgpHeader = "-----BEGIN PGP SIGNATURE-----";

    /// <summary>
    /// The character that replaces invalid UTF-8 during decoding. If the payload contains this character, the original signed bytes cannot
    /// be recovered.
    /// </summary>
    private const char ReplacementCharacter = '\uFFFD';

    public bool IsSsh => Text.StartsWith(SshHeader, StringComparison.Ordinal);

    public bool IsOpenPgp => Text.StartsWith(OpenPgpHeader, StringComparison.Ordinal);

    public bool IsValidUtf8 => !Payload.Contains(ReplacementCharacter, StringComparison.Ordinal);

    /// <returns>The signature, or null if the commit is unsigned.</returns>
    public static GitSignature? FromCommit(Repository repository, Commit commit)
    {
        try
        {
            var signature = Commit.ExtractSignature(repository, commit.Id);
            return new(signature.Signature, signature.SignedData);
        }
        catch (NotFoundException)
        {
            return null;
        }
    }

    /// <summary>
    /// Extracts the signature from the end of a tag's message. LibGit2Sharp does not expose the raw tag, so this method reconstructs the
    /// signed payload from the tag's fields. The reconstruction is safe, because an incorrect payload fails verification. If verification
    /// succeeds, the signature covers the tag's name and its target commit.
    /// </summary>
    /// <returns>The signature, or null if the tag is unsigned.</returns>
    public static GitSignature? FromTag(TagAnnotation tag)
    {
        var message = tag.Message;
        var signatureStart = Math.Max(FindSignatureStart(message, SshHeader), FindSignatureStart(message, OpenPgpHeader));
        if (signatureStart < 0 || tag.Tagger is null)
        {
            return null;
        }

        var tagger = tag.Tagger;
        var utcOffset = tagger.When.Offset;
        var offsetSign = utcOffset < TimeSpan.Zero ? '-' : '+';
        var timeZone = string.Create(CultureInfo.InvariantCulture, $"{offsetSign}{utcOffset:hhmm}");
        var payload =
            $"object {tag.Target.Sha}\ntype commit\ntag {tag.Name}\n"
            + $"tagger {tagger.Name} <{tagger.Email}> {tagger.When.ToUnixTimeSeconds()} {timeZone}\n\n{message[..signatureStart]}";
        return new(message[signatureStart..], payload);
    }

    private static int FindSignatureStart(string message, string header)
    {
        if (message.StartsWith(header, StringComparison.Ordinal))
        {
            return 0;
        }

        var lineBreakIndex = message.LastIndexOf("\n" + header, StringComparison.Ordinal);
        return lineBreakIndex < 0 ? -1 : lineBreakIndex + 1;
    }
}
