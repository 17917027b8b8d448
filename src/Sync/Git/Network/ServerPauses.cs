using System.Collections.Concurrent;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Until when servers are left alone. One that is busy or failing is asked less and less often. A refused login is not repeated before its
/// file has changed or minutes have passed: servers lock accounts and addresses after a few.
/// </summary>
internal sealed class ServerPauses(TimeProvider time)
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AfterRefusedLogin = TimeSpan.FromMinutes(5);

    /// <summary>What a limit on calls without a time named is met with, as the large forges ask.</summary>
    private static readonly TimeSpan AfterRateLimit = TimeSpan.FromMinutes(1);

    /// <summary>No server has a reason to ask for more, and a wrong one must not silence us for a day.</summary>
    private static readonly TimeSpan LongestAskedFor = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, Pause> _pauses = [];

    /// <summary>Returns what the server said last, while it is too early to ask again; null once it may be asked.</summary>
    /// <param name="login">By what it is told who calls, as one word that says nothing of it.</param>
    public GitNetworkReply? AnswerOf(RepositoryOptions options, string login, GitNetworkOperation operation) =>
        Standing(Repository(options, login))
        ?? Standing(Server(options, login))
        ?? (operation == GitNetworkOperation.Push ? Standing(Writing(options, login)) : null);

    /// <summary>Each further answer that it cannot serve doubles the pause; any other ends it.</summary>
    public void Answered(RepositoryOptions options, string login, GitNetworkOperation operation, GitNetworkReply reply)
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

        // Limits hold for whoever calls, and not for one repository. Who may not write may still read.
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
        /// <summary>No less than the server has asked for.</summary>
        public TimeSpan Whole => Reply.RetryAfter is { } asked && asked > Length ? Min(asked, LongestAskedFor) : Length;

        private TimeSpan Length => Backoff.After(Failures);
    }
}
