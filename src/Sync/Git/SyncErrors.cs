namespace GitOpsOperator.Sync.Git;

/// <summary>Builds the message for each kind of sync error. A message states the failure, the repository, the cause and the fix.</summary>
internal static class SyncErrors
{
    public static SyncError CreateReadError(SyncErrorKind kind, string reason, RepositoryOptions options) =>
        new(kind, FormatMessage($"Cannot read {options.Url}", kind, reason, options, options.Ref));

    public static SyncError CreateWriteError(SyncErrorKind kind, string reason, RepositoryOptions options, string branch)
    {
        var message = FormatMessage($"Cannot write the status to branch {branch} of {options.Url}", kind, reason, options, branch);
        if (kind == SyncErrorKind.Auth)
        {
            message += " If the key or token is read-only, grant it write access, or set writeBack to false.";
        }

        return new(kind, message);
    }

    /// <summary>The commit message trailer that confirms a force push by naming the replaced revision.</summary>
    public const string RewriteTrailer = "Replaces-Revision: ";

    public static SyncError CreateForcePushError(RepositoryOptions options, string acceptedCommit, string tip) =>
        new(
            SyncErrorKind.Rewritten,
            $"{options.Ref} in {options.Url} was force-pushed: {tip[..12]} does not descend from the last accepted commit, "
                + $"{acceptedCommit[..12]}. No changes are applied. Push a commit on top of the accepted commit. "
                + $"If the force push was intentional, push a commit with the trailer \"{RewriteTrailer}{acceptedCommit[..12]}\", "
                + "or set allowRewrite for this repository."
        );

    public static SyncError CreateNoCommitError(RepositoryOptions options) =>
        new(
            SyncErrorKind.Unsupported,
            $"{options.Ref} in {options.Url} points to a tree or file instead of a commit. No changes are applied. "
                + "Point the tag at a commit, or correct the ref setting."
        );

    public static SyncError CreateSignatureError(RepositoryOptions options, string commit, string reason) =>
        new(
            SyncErrorKind.Distrusted,
            $"Cannot verify commit {commit[..12]} on {options.Ref} in {options.Url}: {reason}. No changes are applied. Push a new commit "
                + $"signed with a key from {options.KeysFile ?? options.OpenPgpKeysFile}. If ref is a tag, you can sign the tag instead."
        );

    private static string FormatMessage(string failure, SyncErrorKind kind, string reason, RepositoryOptions options, string refOrCommit)
    {
        var cause = reason.Length == 0 ? "" : $" ({reason.TrimEnd('.')})";
        var timeoutReason = reason.Length == 0 ? "the operation timed out" : reason;
        var refKind = RefSelector.IsCommit(refOrCommit) ? "commit" : "branch or tag";
        return kind switch
        {
            SyncErrorKind.Unreachable =>
                $"{failure}: the Git server is unreachable{cause}. The operator retries at the next sync. Check the URL, DNS, "
                    + $"network and proxy. If the server uses a private CA, check caFile.{DescribeIgnoredProxy(options)}",
            SyncErrorKind.TimedOut => $"{failure}: {timeoutReason}. The operator retries at the next sync. "
                + $"Check that the server is responsive, or raise the timeout setting.{DescribeIgnoredProxy(options)}",
            SyncErrorKind.Auth or SyncErrorKind.Refused when reason.Contains("archived", StringComparison.OrdinalIgnoreCase) =>
                $"{failure}: the repository is archived{cause}. Unarchive the repository, or set writeBack to false.",
            SyncErrorKind.Auth when options.Tokens is { } tokens =>
                $"{failure}: authentication failed for {tokens.Name}{cause}. {tokens.Remedy}. The operator retries in a few minutes.",
            SyncErrorKind.Auth when RepositoryUrl.IsSsh(options.Url) =>
                $"{failure}: SSH access was denied{cause}. Check that the key in {options.SshKeyFile} is authorized on the server, "
                    + $"and that {options.KnownHostsFile} contains the server's host key. Updated files take effect at the next sync.",
            SyncErrorKind.Auth when options.TokenFile is null =>
                $"{failure}: the server requires authentication{cause}. Set username and tokenFile.",
            SyncErrorKind.Auth =>
                $"{failure}: authentication failed{cause}. Check the username '{options.Username}' and the token in {options.TokenFile}. "
                    + "The operator retries in a few minutes, or at the next sync if you update the token.",
            SyncErrorKind.NotFound when RepositoryUrl.IsSsh(options.Url) =>
                $"{failure}: repository not found{cause}. Check that the URL is correct and that the SSH key has access to the repository. "
                    + "The path in an SSH URL is treated as absolute. To use the remote user's home directory, start the path with ~/.",
            SyncErrorKind.NotFound => $"{failure}: repository not found{cause}. "
                + "Check that the URL is correct and that the credentials have access to the repository.",
            SyncErrorKind.RefMissing => $"{failure}: {refKind} '{refOrCommit}' does not exist. "
                + "No changes are applied. Push the missing ref, or correct its name.",
            SyncErrorKind.Refused =>
                $"{failure}: the server rejected the request{cause}. If the server redirects to another host, configure the final URL. "
                    + "If a push was rejected, check the branch protection rules and server hooks.",
            SyncErrorKind.Busy =>
                $"{failure}: the server is temporarily unavailable{cause}. The operator retries with a backoff of up to 10 minutes. "
                    + "If the error persists, check the server's health and rate limits.",
            SyncErrorKind.Unsupported => $"{failure}: unsupported repository format{cause}.",
            SyncErrorKind.TooLarge => $"{failure}: the repository is too large{cause}. Reduce its size, or raise the limit.",
            SyncErrorKind.Full =>
                $"{failure}: not enough disk space{cause}. Remove large files from the Git history and from open pull requests, "
                    + "or increase the operator's disk space. The operator retries automatically.",
            SyncErrorKind.OtherCluster =>
                $"{failure}: the branch is in use by another shard or by an operator in another Kubernetes cluster{cause}. Configure a "
                    + "separate statusBranch for each operator. If the other Kubernetes cluster no longer exists, delete the branch: "
                    + $"git push {options.Url} --delete {refOrCommit}",
            SyncErrorKind.Contended =>
                $"{failure}: another client keeps pushing to the branch{cause}. The operator retries at the next sync. "
                    + "Check that no other operator has the same operator ID.",
            SyncErrorKind.Local => $"{failure}: local error{cause}. Check that the disk is not full and that stateDirectory is writable.",
            _ => $"{failure}{cause}.",
        };
    }

    private static string DescribeIgnoredProxy(RepositoryOptions options) =>
        Uri.TryCreate(options.Url, UriKind.Absolute, out var url)
            ? ProxyChoice.DescribeIgnoredProxy(url, options.Proxy, Environment.GetEnvironmentVariable)
            : "";
}
