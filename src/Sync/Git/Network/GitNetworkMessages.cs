namespace GitOpsOperator.Sync.Git.Network;

internal enum GitNetworkOperation
{
    Fetch,
    Push,
}

/// <summary>One call to a remote repository.</summary>
internal sealed record GitNetworkRequest
{
    public required GitNetworkOperation Operation { get; init; }

    /// <summary>The bare repository on this side.</summary>
    public string Directory { get; init; } = "";

    /// <summary>Fetch: remote refs in the order of preference; none means all branches and tags. Push: the one ref to update.</summary>
    public IReadOnlyList<string> RemoteRefs { get; init; } = [];

    /// <summary>Fetch: that the remote has none of the refs is no error to whoever asks.</summary>
    public bool MayBeMissing { get; init; }

    /// <summary>Fetch: where the mirror keeps what the remote ref pointed to.</summary>
    public string LocalRef { get; init; } = "";

    /// <summary>Fetch: only the newest commit, without what came before it.</summary>
    public bool IsShallow { get; init; }

    public long MaxBytes { get; init; }

    /// <summary>Fetch: of something that anybody may have proposed.</summary>
    public bool IsProposal { get; init; }

    /// <summary>Push: the commit that the remote ref shall point to.</summary>
    public string Commit { get; init; } = "";

    /// <summary>Push: also where the remote ref points to what is no ancestor of the commit.</summary>
    public bool Force { get; init; }
}

/// <summary>What came of a call.</summary>
internal sealed record GitNetworkReply
{
    public SyncErrorKind? Error { get; init; }

    public string Message { get; init; } = "";

    /// <summary>The error may come from the repository on this side as well as from the remote.</summary>
    public bool MayBeDamage { get; init; }

    /// <summary>Fetch: it was ended at <see cref="GitNetworkRequest.MaxBytes"/>.</summary>
    public bool HasPassedMaxBytes { get; init; }

    /// <summary>The server counts calls, and not only those to this repository.</summary>
    public bool IsRateLimit { get; init; }

    /// <summary>For how long the server would like to be left alone; null where it does not say.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Fetch: the remote ref that was found.</summary>
    public string RemoteRef { get; init; } = "";

    /// <summary>Fetch: what it points to, a tag object for annotated tags.</summary>
    public string RemoteId { get; init; } = "";

    /// <summary>Push: the server did not move the ref; the message says why.</summary>
    public bool Rejected { get; init; }
}
