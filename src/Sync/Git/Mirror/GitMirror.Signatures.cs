using System.Collections.Concurrent;
using GitOpsOperator.Sync.Git.Signatures;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Verifies commit and tag signatures. If signatures are required, the operator verifies each revision again after a restart, because
/// verification may have been disabled before the restart.
/// </summary>
public sealed partial class GitMirror
{
    private const string TagPrefix = "refs/tags/";

    private readonly ConcurrentDictionary<string, bool> _verifiedCommits = [];

    private bool IsTrusted(string revision) => !Options.IsSigned || _verifiedCommits.ContainsKey(revision);

    /// <param name="fetchedId">The ID of a commit, or of a tag that points to a commit.</param>
    /// <returns>The verification error, or null if the commit is trusted or missing.</returns>
    private async Task<SyncError?> VerifySignatureAsync(string fetchedId, CancellationToken cancellationToken)
    {
        if (!Options.IsSigned)
        {
            return null;
        }

        var (commit, commitSignature, tagSignature) = _repository.Read(repository =>
            Peel(repository, fetchedId) is Commit target
                ? (target.Sha, GitSignature.FromCommit(repository, target), FindTagSignature(repository, target))
                : default
        );
        if (commit is null || IsTrusted(commit))
        {
            return null;
        }

        var keys = new TrustedKeys(Options.KeysFile, Options.OpenPgpKeysFile, _repository.Time);
        var reason = await keys.FindSignatureErrorAsync(commitSignature, cancellationToken);
        if (reason is not null && tagSignature is not null)
        {
            // A trusted signature on the tag also authenticates the tagged commit.
            var tagError = await keys.FindSignatureErrorAsync(tagSignature, cancellationToken);
            reason = tagError is null ? null : $"{reason}. The tag also failed verification: {tagError}";
        }

        if (reason is not null)
        {
            return SyncErrors.CreateSignatureError(Options, commit, reason);
        }

        _verifiedCommits[commit] = true;
        return null;
    }

    /// <returns>
    /// The configured tag's signature, or null if it does not sign the commit. A tag object with a different name is ignored,
    /// because its signature was not made for the configured tag.
    /// </returns>
    private GitSignature? FindTagSignature(Repository repository, Commit commit)
    {
        var name = Options.Ref.StartsWith(TagPrefix, StringComparison.Ordinal) ? Options.Ref[TagPrefix.Length..] : Options.Ref;
        var tag = repository.Refs[FetchedRef]?.TargetIdentifier is { } fetchedId ? repository.Lookup<TagAnnotation>(fetchedId) : null;
        return tag is not null && tag.Name == name && tag.Target.Id == commit.Id ? GitSignature.FromTag(tag) : null;
    }
}
