using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git;

/// <summary>Reports that the local mirror is corrupt. The operator recovers by fetching the repository again.</summary>
internal sealed class CorruptMirrorException(string message, Exception? inner = null, SyncErrorKind kind = SyncErrorKind.Local)
    : IOException(message, inner)
{
    public SyncErrorKind Kind => kind;

    /// <summary>Converts a libgit2 error to an exception that distinguishes a disk problem from a corrupt mirror.</summary>
    public static IOException FromError(string directory, LibGit2SharpException exception)
    {
        var isFailedWrite = exception.Message == "no error";
        var reason = isFailedWrite ? "writing a file failed" : Redaction.Sanitize(exception.Message).TrimEnd('.');
        if (LibGit2.IsResourceError(exception.Message))
        {
            return new IOException(
                $"Cannot use the folder {directory}: {reason}. Check that the disk is not full and that stateDirectory is writable.",
                exception
            );
        }

        return new CorruptMirrorException(
            $"The local Git mirror in {directory} is corrupt: {reason}. The operator rebuilds the mirror automatically.",
            exception
        );
    }
}
