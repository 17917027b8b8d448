using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Sync.Backoffs;

/// <summary>Identifies the backoffs that apply to a call to a Git server or to a Git provider's API.</summary>
/// <param name="Server">The server's host name and port.</param>
/// <param name="Login">An opaque ID of the credentials. Replacing the credentials changes the ID, and thereby ends the backoff.</param>
/// <param name="RejectionScope">The calls that are suspended if the server rejects the credentials.</param>
/// <param name="RejectionBackoff">
/// The delay after rejected credentials. Servers block accounts and IP addresses after failed logins.
/// </param>
internal sealed record ServerCall(string Server, string Login, string Repository, BackoffScope RejectionScope, Backoff RejectionBackoff);

/// <summary>The calls that a backoff suspends. Each scope covers only one server and login.</summary>
internal enum BackoffScope
{
    /// <summary>The calls for all repositories.</summary>
    Login,

    Repository,

    /// <summary>The pushes to one repository. Credentials that cannot push may still grant read access.</summary>
    Pushes,
}

internal enum BackoffCause
{
    Unreachable,
    ServerError,
    RateLimited,
    LoginRejected,
}

/// <summary>A failed call that requires a delay before the next call.</summary>
/// <param name="Message">The error to report until the delay has elapsed. It must not contain a secret.</param>
/// <param name="RetryAfter">The delay that the server requested, or null if it specified no delay.</param>
internal sealed record ServerFailure(BackoffCause Cause, string Message, TimeSpan? RetryAfter = null);

internal sealed record ActiveBackoff(ServerFailure Failure, DateTimeOffset Until);
