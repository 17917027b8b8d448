using System.Globalization;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>The signature of a commit or tag.</summary>
/// <param name="Text">The ASCII-armored signature.</param>
/// <param name="Signed">The signed payload, which is the commit or tag without its signature.</param>
internal sealed record GitSignature(string Text, string Signed)
{
    private const string SshBeginning = "-----BEGIN SSH SIGNATURE-----";

    private const string OpenPgpBeginning = "-----BEGIN PGP SIGNATURE-----";

    /// <summary>
    /// The character that replaces invalid UTF-8 during decoding. If the payload contains this character, the original signed bytes cannot
    /// be recovered.
    /// </summary>
    private const char Replaced = '\uFFFD';

    public bool IsOfSsh => Text.StartsWith(SshBeginning, StringComparison.Ordinal);

    public bool IsOfOpenPgp => Text.StartsWith(OpenPgpBeginning, StringComparison.Ordinal);

    public bool IsWhole => !Signed.Contains(Replaced, StringComparison.Ordinal);

    /// <returns>The signature, or null if the commit is unsigned.</returns>
    public static GitSignature? FromCommit(Repository repository, Commit commit)
    {
        try
        {
            var found = Commit.ExtractSignature(repository, commit.Id);
            return new(found.Signature, found.SignedData);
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
        var begins = ((string[])[SshBeginning, OpenPgpBeginning]).Max(beginning => StartOfLine(message, beginning));
        if (begins < 0 || tag.Tagger is not { } tagger)
        {
            return null;
        }

        var offset = tagger.When.Offset;
        var zone = string.Create(CultureInfo.InvariantCulture, $"{(offset < TimeSpan.Zero ? '-' : '+')}{offset:hhmm}");
        return new(
            message[begins..],
            $"object {tag.Target.Sha}\ntype commit\ntag {tag.Name}\n"
                + $"tagger {tagger.Name} <{tagger.Email}> {tagger.When.ToUnixTimeSeconds()} {zone}\n\n{message[..begins]}"
        );
    }

    private static int StartOfLine(string message, string beginning)
    {
        if (message.StartsWith(beginning, StringComparison.Ordinal))
        {
            return 0;
        }

        return message.LastIndexOf("\n" + beginning, StringComparison.Ordinal) is >= 0 and var line ? line + 1 : -1;
    }
}
