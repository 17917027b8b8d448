namespace GitOpsOperator.Sync.Forges;

/// <summary>The message states the failure, the cause and the fix, and never contains a secret.</summary>
/// <param name="retryAt">The earliest time for the next request, or null if a retry needs no delay.</param>
public sealed class ForgeException(ForgeErrorKind kind, string message, DateTimeOffset? retryAt = null, Exception? inner = null)
    : Exception(message, inner)
{
    public ForgeErrorKind Kind { get; } = kind;

    public DateTimeOffset? RetryAt { get; } = retryAt;
}

public enum ForgeErrorKind
{
    /// <summary>The connection failed or the request timed out.</summary>
    Unreachable,

    /// <summary>The token is missing, wrong, expired or revoked.</summary>
    Auth,

    /// <summary>The token is valid but lacks the required permission.</summary>
    Forbidden,

    /// <summary>
    /// The pull request's conversation is locked, so the operator cannot comment. Other operations on the pull request still work.
    /// </summary>
    Locked,

    NotFound,

    RateLimited,

    Server,

    /// <summary>The response is too large, has an unexpected format, or redirects to another host.</summary>
    BadResponse,

    /// <summary>The provider understood the request and rejected it.</summary>
    Refused,
}
