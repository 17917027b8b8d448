namespace GitOpsOperator.Sync.Git.Network;

internal enum GitNetworkOperation
{
    Fetch,
    Push,
}

internal sealed record GitNetworkRequest
{
    public required GitNetworkOperation Operation { get; init; }

    /// <summary>The folder of the local bare repository.</summary>
    public string Directory { get; init; } = "";

    /// <summary>
    /// The names of the remote refs. A fetch uses the first ref that exists. If the list is empty, a fetch retrieves all branches and tags.
    /// A push requires exactly one ref.
    /// </summary>
    public IReadOnlyList<string> RemoteRefs { get; init; } = [];

    public bool MayBeMissing { get; init; }

    public string LocalRef { get; init; } = "";

    /// <summary>True to fetch only the newest commit, without its history.</summary>
    public bool IsShallow { get; init; }

    public long MaxBytes { get; init; }

    /// <summary>True if the fetch is for a pull request. The content of a pull request is untrusted.</summary>
    public bool IsProposal { get; init; }

    public string Commit { get; init; } = "";

    /// <summary>True to allow a push that is not a fast-forward.</summary>
    public bool Force { get; init; }
}

internal sealed record GitNetworkReply
{
    public SyncErrorKind? Error { get; init; }

    public string Message { get; init; } = "";

    /// <summary>True if the error may be caused by a corrupt local repository rather than by the remote.</summary>
    public bool MayBeCorruption { get; init; }

    /// <summary>True if the fetch was terminated because it reached <see cref="GitNetworkRequest.MaxBytes"/>.</summary>
    public bool HasExceededMaxBytes { get; init; }

    /// <summary>True if the server reported a rate limit. The rate limit also applies to other repositories on that server.</summary>
    public bool IsRateLimit { get; init; }

    /// <summary>The delay that the server requested before the next call, or null if it specified no delay.</summary>
    public TimeSpan? RetryAfter { get; init; }

    public string RemoteRef { get; init; } = "";

    /// <summary>The object ID that the remote ref points to. For an annotated tag, this is the ID of the tag object.</summary>
    public string RemoteId { get; init; } = "";

    /// <summary>True if the server rejected the push. <c>Message</c> contains the reason.</summary>
    public bool IsPushRejected { get; init; }
}
