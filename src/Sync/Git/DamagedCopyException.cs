using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git;

/// <summary>Reports that the local mirror is corrupt. The operator recovers by fetching the repository again.</summary>
internal sealed class DamagedCopyException(string message, Exception? inner = null, SyncErrorKind kind = SyncErrorKind.Local)
    : IOException(message, inner)
{
    public SyncErrorKind Kind => kind;

    /// <summary>Converts a libgit2 error to an exception that distinguishes a disk problem from a corrupt mirror.</summary>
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
