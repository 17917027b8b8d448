namespace GitOpsOperator.Sync.Git;

/// <summary>Builds the message for each kind of sync error. A message states the failure, the repository, the cause and the fix.</summary>
internal static class SyncErrors
{
    public static SyncError Reading(SyncErrorKind kind, string reason, RepositoryOptions options) =>
        new(kind, Sentence($"{options.Url} could not be read", kind, reason, options, options.Ref));

    public static SyncError Writing(SyncErrorKind kind, string reason, RepositoryOptions options, string branch) =>
        new(kind, Sentence($"The status could not be written to branch {branch} of {options.Url}", kind, reason, options, branch));

    /// <summary>The commit message trailer that confirms a force push by naming the replaced revision.</summary>
    public const string RewriteTrailer = "Replaces-Revision: ";

    public static SyncError Rewritten(RepositoryOptions options, string accepted, string found) =>
        new(
            SyncErrorKind.Rewritten,
            $"{options.Ref} of {options.Url} was rewritten: {found[..12]} does not descend from {accepted[..12]}, which was accepted last. "
                + "Nothing is changed; push a commit on top of the accepted one. If the rewrite is meant, push a commit whose message has "
                + $"the line \"{RewriteTrailer}{accepted[..12]}\", or set allowRewrite for this repository."
        );

    public static SyncError NoCommit(RepositoryOptions options) =>
        new(
            SyncErrorKind.Unsupported,
            $"{options.Ref} of {options.Url} names a tree or a file, and no commit. Nothing is changed; tag a commit, or correct ref."
        );

    public static SyncError Distrusted(RepositoryOptions options, string commit, string reason) =>
        new(
            SyncErrorKind.Distrusted,
            $"Commit {commit[..12]} of {options.Ref} in {options.Url} is not followed: {reason}. Nothing is changed; push a commit on top "
                + $"that is signed by a key in {options.KeysFile ?? options.OpenPgpKeysFile}, or sign the tag where ref names one."
        );

    private static string Sentence(string what, SyncErrorKind kind, string reason, RepositoryOptions options, string reference)
    {
        var why = reason.Length == 0 ? "" : $" ({reason.TrimEnd('.')})";
        return kind switch
        {
            SyncErrorKind.Unreachable =>
                $"{what}: no git server answers there{why}. It is tried again at the next sync; check the URL, DNS, the "
                    + $"network and proxy, and caFile if the certificate is private.{IgnoredProxy(options)}",
            SyncErrorKind.TimedOut =>
                $"{what}: {(reason.Length == 0 ? "no answer in time" : reason)}; the call was ended. It is tried again at the "
                    + $"next sync; see whether the server hangs, or raise timeout.{IgnoredProxy(options)}",
            SyncErrorKind.Auth or SyncErrorKind.Refused when reason.Contains("archived", StringComparison.OrdinalIgnoreCase) =>
                $"{what}: the repository is archived{why}. Take it out of the archive, or set writeBack to false.",
            SyncErrorKind.Auth when options.Tokens is { } tokens =>
                $"{what}: {tokens.Name} did not get in{why}. {tokens.Remedy}; it is tried again after some minutes.",
            SyncErrorKind.Auth when RepositoryUrl.IsSsh(options.Url) =>
                $"{what}: ssh did not get in{why}. Check the key in {options.SshKeyFile}, which the server has to know, and the "
                    + $"server's own key in {options.KnownHostsFile}; new ones there are used at the next sync.",
            SyncErrorKind.Auth => options.TokenFile is null
                ? $"{what}: the server asks for credentials{why}. Set username and tokenFile."
                : $"{what}: the credentials were not accepted{why}. Check user '{options.Username}' and the token in "
                    + $"{options.TokenFile}; a new token there is used at the next sync, and the same one again after some minutes.",
            SyncErrorKind.NotFound when RepositoryUrl.IsSsh(options.Url) =>
                $"{what}: no repository was found{why}. Check the URL, and that the key may see the repository. The path is absolute; "
                    + "one in the user's home folder begins with ~/.",
            SyncErrorKind.NotFound =>
                $"{what}: no repository was found{why}. Check the URL, and that the credentials may see the repository.",
            SyncErrorKind.RefMissing =>
                $"{what}: it has no {(RefSelector.IsCommit(reference) ? "commit" : "branch or tag")} '{reference}'. Nothing is "
                    + "changed; push it, or correct ref.",
            SyncErrorKind.Refused =>
                $"{what}: the server refused{why}. Redirects to another host are not followed: give the final URL; for a push "
                    + "see the rules of the branch and the server's hooks.",
            SyncErrorKind.Busy =>
                $"{what}: the server answers that it cannot serve now{why}. It is asked again by itself, less and less often, at least "
                    + "every 10 minutes; if that lasts, see the server's own state and its limits on requests.",
            SyncErrorKind.Unsupported => $"{what}: this kind of repository cannot be followed{why}.",
            SyncErrorKind.TooLarge => $"{what}: it is too large{why}. Make it smaller, or raise the limit.",
            SyncErrorKind.Full =>
                $"{what}: there is no room for it{why}. It is tried again by itself; take large files out of the history and of open "
                    + "pull requests, or give the operator more disk.",
            SyncErrorKind.OtherCluster =>
                $"{what}: another shard, or an operator in another Kubernetes cluster writes there{why}. Give each its own statusBranch "
                    + "in its configuration. If that cluster is gone, delete the branch: "
                    + $"git push {options.Url} --delete {reference}",
            SyncErrorKind.Contended =>
                $"{what}: other writers kept moving it{why}. It is tried again at the next sync; see that only one operator has this id.",
            SyncErrorKind.Local => $"{what}: an error on this side{why}. See that the disk is not full and stateDirectory writable.",
            _ => $"{what}{why}.",
        };
    }

    private static string IgnoredProxy(RepositoryOptions options) =>
        Uri.TryCreate(options.Url, UriKind.Absolute, out var url)
            ? ProxyChoice.NoteOnIgnored(url, options.Proxy, Environment.GetEnvironmentVariable)
            : "";
}
