using GitOpsOperator.Specs.Values;
using GitOpsOperator.Sync.Backoffs;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Translates between Git operations and <see cref="ServerBackoffs"/>.</summary>
internal static class GitBackoffRules
{
    /// <summary>The delay is long because repeated attempts with a rejected credential can lock the account.</summary>
    private static readonly Backoff AfterRejectedLogin = new(TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(10));

    /// <summary>Git servers also reject valid credentials that lack access, so a rejection affects only one repository.</summary>
    public static ServerCall IdentifyCall(RepositoryOptions options, GitLogin login, GitNetworkOperation operation) =>
        new(
            RepositoryUrl.GetServer(options.Url),
            login.Id,
            options.Url,
            operation == GitNetworkOperation.Push ? BackoffScope.Pushes : BackoffScope.Repository,
            AfterRejectedLogin
        );

    /// <returns>The failure, or null if the next call needs no delay.</returns>
    public static ServerFailure? FindFailure(GitNetworkReply reply) =>
        reply switch
        {
            { IsRateLimit: true } => new(BackoffCause.RateLimited, reply.Message, reply.RetryAfter),
            { Error: SyncErrorKind.Busy } => new(BackoffCause.ServerError, reply.Message, reply.RetryAfter),
            { Error: SyncErrorKind.Auth } => new(BackoffCause.LoginRejected, reply.Message, reply.RetryAfter),
            _ => null,
        };

    public static GitNetworkReply ToReply(ServerFailure failure) =>
        new() { Error = failure.Cause == BackoffCause.LoginRejected ? SyncErrorKind.Auth : SyncErrorKind.Busy, Message = failure.Message };
}
