using System.Globalization;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>The signature of a commit or a tag.</summary>
/// <param name="Text">As it stands there, armored.</param>
/// <param name="Signed">The commit or tag without it: all that it vouches for.</param>
internal sealed record GitSignature(string Text, string Signed)
{
    private const string SshBeginning = "-----BEGIN SSH SIGNATURE-----";

    private const string OpenPgpBeginning = "-----BEGIN PGP SIGNATURE-----";

    /// <summary>What stands where text was not UTF-8: of that it is not known any more what was signed.</summary>
    private const char Replaced = '\uFFFD';

    public bool IsOfSsh => Text.StartsWith(SshBeginning, StringComparison.Ordinal);

    public bool IsOfOpenPgp => Text.StartsWith(OpenPgpBeginning, StringComparison.Ordinal);

    public bool IsWhole => !Signed.Contains(Replaced, StringComparison.Ordinal);

    /// <returns>Null where the commit has none.</returns>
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
    /// It stands at the end of the tag's message. The library does not give the tag as it is stored, so it is written down again: where
    /// that were not the same, the signature would be bad, and a good one is of just this commit and name.
    /// </summary>
    /// <returns>Null where the tag has none.</returns>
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
