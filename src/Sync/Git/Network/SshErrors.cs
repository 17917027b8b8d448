namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Classifies the errors of the SSH client, and the refusals that a Git server sends over a working SSH connection.</summary>
internal static class SshErrors
{
    /// <summary>The message fragments that identify each kind of error. The first match wins.</summary>
    private static readonly (string[] Texts, SyncErrorKind Kind)[] ClientErrors =
    [
        (
            ["permission denied", "host key verification failed", "UNPROTECTED PRIVATE KEY", "invalid format", "error in libcrypto"],
            SyncErrorKind.Auth
        ),
        (["too many authentication failures"], SyncErrorKind.Auth),
        (["does not appear to be a git repository", "repository not found", "no such file or directory"], SyncErrorKind.NotFound),
        (["connection refused", "timed out", "could not resolve", "no route", "connection closed"], SyncErrorKind.Unreachable),
        (["connection reset", "closed by remote host", "not responding", "broken pipe", "received disconnect"], SyncErrorKind.Unreachable),
        (["ssh: ", "ssh_dispatch", "_exchange_identification", "banner exchange", "unable to negotiate"], SyncErrorKind.Unreachable),
    ];

    /// <summary>The fragments of a server's message that indicate a permanent refusal.</summary>
    private static readonly (string[] Texts, SyncErrorKind Kind)[] ServerErrors =
    [
        (["not our ref"], SyncErrorKind.Refused),
        (["not found", "not be found", "does not exist", "cannot find"], SyncErrorKind.NotFound),
        (["read only", "read-only", "deploy key", "denied", "not allowed", "not permitted", "permission", "authoriz"], SyncErrorKind.Auth),
    ];

    /// <param name="output">The error output of Git and SSH, without the lines that are marked as remote.</param>
    /// <param name="reason">The lines that explain the failure, including the server's lines.</param>
    /// <returns>The kind of error, or null if the failure is not specific to SSH.</returns>
    public static SyncErrorKind? Classify(string output, string reason)
    {
        if (FindErrorKind(ClientErrors, output) is { } clientError)
        {
            return clientError;
        }

        // SSH has no status codes, and each Git provider words its refusals differently. If SSH reported no error and the server sent a
        // message instead of its refs, the server has rejected the request. An unknown message counts as a temporary error, so that a brief
        // outage does not pause syncing for minutes. If the error persists, the backoff grows to the same length.
        var isRejected =
            output.Contains("Could not read from remote repository", StringComparison.Ordinal)
            || output.Contains("remote error:", StringComparison.Ordinal);
        if (!isRejected || reason.Length == 0)
        {
            return null;
        }

        return FindErrorKind(ServerErrors, reason) ?? SyncErrorKind.Busy;
    }

    private static SyncErrorKind? FindErrorKind((string[] Texts, SyncErrorKind Kind)[] knownErrors, string output)
    {
        foreach (var (fragments, kind) in knownErrors)
        {
            if (fragments.Any(fragment => output.Contains(fragment, StringComparison.OrdinalIgnoreCase)))
            {
                return kind;
            }
        }

        return null;
    }
}
