using System.Collections.Concurrent;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Tracks the backoff for Git servers. The delay grows while a server is busy or failing. If a server rejects the credentials, the operator
/// retries only after the credential file has changed or several minutes have passed. Servers block accounts and IP addresses after a few
/// failed logins.
/// </summary>
internal sealed class GitServerBackoffs(TimeProvider time)
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AfterRefusedLogin = TimeSpan.FromMinutes(5);

    /// <summary>The initial delay if a rate limit response specifies no retry time. The major Git providers recommend this value.</summary>
    private static readonly TimeSpan AfterRateLimit = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The upper limit for a delay that the server requests. Without this limit, an incorrect value could suspend polling for a whole day.
    /// </summary>
    private static readonly TimeSpan MaxRequestedDelay = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, Pause> _pauses = [];

    /// <summary>Returns the server's last error while a backoff is active, or null if the call can proceed.</summary>
    /// <param name="login">An opaque ID of the credentials.</param>
    public GitNetworkReply? GetBackoffError(RepositoryOptions options, string login, GitNetworkOperation operation) =>
        Standing(Repository(options, login))
        ?? Standing(Server(options, login))
        ?? (operation == GitNetworkOperation.Push ? Standing(Writing(options, login)) : null);

    /// <summary>
    /// Records the result of a call. Each consecutive <c>Busy</c> or <c>Auth</c> error doubles the backoff. Any other result resets the
    /// backoff.
    /// </summary>
    public void RecordReply(RepositoryOptions options, string login, GitNetworkOperation operation, GitNetworkReply reply)
    {
        var isWriting = operation == GitNetworkOperation.Push;
        if (reply.Error is not (SyncErrorKind.Busy or SyncErrorKind.Auth))
        {
            _pauses.TryRemove(Repository(options, login), out _);
            _pauses.TryRemove(Server(options, login), out _);
            if (isWriting)
            {
                _pauses.TryRemove(Writing(options, login), out _);
            }

            return;
        }

        // A rate limit pauses all repositories that use these credentials on the server. If authentication fails during a push, only pushes
        // are paused, because the credentials may still grant read access.
        var (key, first) = reply switch
        {
            { IsRateLimit: true } => (Server(options, login), AfterRateLimit),
            { Error: SyncErrorKind.Auth } when isWriting => (Writing(options, login), AfterRefusedLogin),
            { Error: SyncErrorKind.Auth } => (Repository(options, login), AfterRefusedLogin),
            _ => (Repository(options, login), First),
        };
        _pauses[key] = _pauses.TryGetValue(key, out var before)
            ? new(reply, time.GetTimestamp(), before.Backoff, before.Failures + 1)
            : new(reply, time.GetTimestamp(), new(first, Longest), Failures: 1);
    }

    private GitNetworkReply? Standing(string key) =>
        _pauses.TryGetValue(key, out var pause) && time.GetElapsedTime(pause.Since) < pause.Whole ? pause.Reply : null;

    private static string Repository(RepositoryOptions options, string login) => $"{options.Url} {login}";

    private static string Writing(RepositoryOptions options, string login) => $"{Repository(options, login)} push";

    private static string Server(RepositoryOptions options, string login) => $"{RepositoryUrl.ServerOf(options.Url)} {login}";

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private sealed record Pause(GitNetworkReply Reply, long Since, Backoff Backoff, int Failures)
    {
        /// <summary>The backoff delay, extended if the server requested a longer delay.</summary>
        public TimeSpan Whole => Reply.RetryAfter is { } asked && asked > Length ? Min(asked, MaxRequestedDelay) : Length;

        private TimeSpan Length => Backoff.After(Failures);
    }
}
