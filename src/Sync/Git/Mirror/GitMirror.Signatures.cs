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
    private async Task<SyncError?> VerifyAndTrustCommitAsync(string fetchedId, CancellationToken cancellationToken)
    {
        if (!Options.IsSigned)
        {
            return null;
        }

        var signatures = _repository.Read(repository => FindSignatures(repository, fetchedId));
        if (signatures is null || IsTrusted(signatures.CommitId))
        {
            return null;
        }

        if (await FindRejectionReasonAsync(signatures, cancellationToken) is { } reason)
        {
            return SyncErrors.CreateSignatureError(Options, signatures.CommitId, reason);
        }

        _verifiedCommits[signatures.CommitId] = true;
        return null;
    }

    private RevisionSignatures? FindSignatures(Repository repository, string fetchedId)
    {
        if (ResolveTagTarget(repository, fetchedId) is not Commit commit)
        {
            return null;
        }

        return new(commit.Sha, GitSignature.FromCommit(repository, commit), FindTagSignature(repository, commit));
    }

    private async Task<string?> FindRejectionReasonAsync(RevisionSignatures signatures, CancellationToken cancellationToken)
    {
        var trustedKeys = new TrustedKeys(Options.KeysFile, Options.OpenPgpKeysFile, _repository.Time);
        var commitError = await trustedKeys.FindSignatureErrorAsync(signatures.CommitSignature, cancellationToken);
        if (commitError is null || signatures.TagSignature is null)
        {
            return commitError;
        }

        // A trusted signature on the tag also authenticates the tagged commit.
        var tagError = await trustedKeys.FindSignatureErrorAsync(signatures.TagSignature, cancellationToken);
        return tagError is null ? null : $"{commitError}. The tag also failed verification: {tagError}";
    }

    /// <returns>
    /// The configured tag's signature, or null if it does not sign the commit. A tag object with a different name is ignored,
    /// because its signature was not made for the configured tag.
    /// </returns>
    private GitSignature? FindTagSignature(Repository repository, Commit commit)
    {
        var fetchedId = repository.Refs[FetchedRef]?.TargetIdentifier;
        var tag = fetchedId is null ? null : repository.Lookup<TagAnnotation>(fetchedId);
        if (tag is null)
        {
            return null;
        }

        var configuredTagName = Options.Ref.StartsWith(TagPrefix, StringComparison.Ordinal) ? Options.Ref[TagPrefix.Length..] : Options.Ref;
        var isConfiguredTagOfCommit = tag.Name == configuredTagName && tag.Target.Id == commit.Id;
        return isConfiguredTagOfCommit ? GitSignature.FromTag(tag) : null;
    }

    private sealed record RevisionSignatures(string CommitId, GitSignature? CommitSignature, GitSignature? TagSignature);
}
