using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git;

/// <summary>The copy on disk is not what git left there. It is only a copy, and is fetched anew by itself.</summary>
internal sealed class DamagedCopyException(string message, Exception? inner = null, SyncErrorKind kind = SyncErrorKind.Local)
    : IOException(message, inner)
{
    public SyncErrorKind Kind => kind;

    /// <summary>What to throw for an error that libgit2 met in a folder.</summary>
    public static IOException FromError(string directory, LibGit2SharpException e) =>
        LibGit2.IsOfTheDisk(e.Message)
            ? new IOException(
                $"The folder {directory} cannot be used: "
                    + $"{(e.Message == "no error" ? "it takes no file" : Redaction.Printable(e.Message).TrimEnd('.'))}. "
                    + "See that the disk is not full and stateDirectory is writable.",
                e
            )
            : new DamagedCopyException(
                $"The copy in {directory} is damaged: {Redaction.Printable(e.Message).TrimEnd('.')}. It is fetched anew by itself.",
                e
            );
}
