namespace GitOpsOperator.Sync.Git;

/// <summary>The reason that a repository could not be read or written. These errors never change the desired state.</summary>
public enum SyncErrorKind
{
    /// <summary>The connection failed, for example because of a refused connection or a routing, DNS or TLS error.</summary>
    Unreachable,

    /// <summary>The call exceeded its timeout and was terminated.</summary>
    TimedOut,

    /// <summary>The credentials are missing, invalid or unreadable, or they lack a required permission.</summary>
    Auth,

    /// <summary>The repository does not exist, or the credentials cannot access it.</summary>
    NotFound,

    RefMissing,

    /// <summary>The branch was force-pushed and no longer contains the last commit that the operator accepted.</summary>
    Rewritten,

    /// <summary>The commit lacks a valid signature from a trusted key.</summary>
    Distrusted,

    /// <summary>
    /// The server rejected the request, for example because of a hook or a protected branch. This kind also covers redirects that the
    /// operator does not allow.
    /// </summary>
    Refused,

    /// <summary>The server reported a rate limit or a server error.</summary>
    Busy,

    /// <summary>The repository uses a format that the operator does not support.</summary>
    Unsupported,

    TooLarge,

    /// <summary>The status branch belongs to another Kubernetes cluster.</summary>
    OtherCluster,

    /// <summary>The local copy has reached its disk limit.</summary>
    Full,

    /// <summary>Every push attempt conflicted with a concurrent push to the branch. The next sync tries again.</summary>
    Contended,

    /// <summary>A local error occurred, for example in the mirror's directory or in a child process.</summary>
    Local,
}

/// <param name="Message">A description of the failure, its cause and the fix. It never contains a secret.</param>
public sealed record SyncError(SyncErrorKind Kind, string Message)
{
    public override string ToString() => $"{Kind}: {Message}";
}
