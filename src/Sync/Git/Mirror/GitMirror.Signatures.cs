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
    private const string Tags = "refs/tags/";

    private readonly ConcurrentDictionary<string, bool> _checked = [];

    private bool IsTrusted(string revision) => !Options.IsSigned || _checked.ContainsKey(revision);

    /// <param name="fetched">The ID of a commit, or of a tag that points to a commit.</param>
    /// <returns>The verification error, or null if the commit is trusted or missing.</returns>
    private async Task<SyncError?> DistrustAsync(string fetched, CancellationToken cancellationToken)
    {
        if (!Options.IsSigned)
        {
            return null;
        }

        var (commit, ofCommit, ofTag) = _repository.Read(repository =>
            Peel(repository, fetched) is Commit found
                ? (
                    found.Sha,
                    GitSignature.FromCommit(repository, found),
                    FollowedTag(repository, found) is { } tag ? GitSignature.FromTag(tag) : null
                )
                : default
        );
        if (commit is null || IsTrusted(commit))
        {
            return null;
        }

        var keys = new TrustedKeys(Options.KeysFile, Options.OpenPgpKeysFile, _repository.Time);
        var reason = await keys.FindSignatureErrorAsync(ofCommit, cancellationToken);
        if (reason is not null && ofTag is not null)
        {
            // A trusted signature on the tag also authenticates the tagged commit.
            reason = await keys.FindSignatureErrorAsync(ofTag, cancellationToken) is { } reasonOfTag
                ? $"{reason}. The tag also failed verification: {reasonOfTag}"
                : null;
        }

        if (reason is not null)
        {
            return SyncErrors.Distrusted(Options, commit, reason);
        }

        _checked[commit] = true;
        return null;
    }

    /// <returns>
    /// The configured annotated tag, or null if that tag does not point to the commit. A tag object with a different name is ignored,
    /// because its signature was not made for the configured tag.
    /// </returns>
    private TagAnnotation? FollowedTag(Repository repository, Commit commit)
    {
        var name = Options.Ref.StartsWith(Tags, StringComparison.Ordinal) ? Options.Ref[Tags.Length..] : Options.Ref;
        return
            repository.Refs[FetchedRef]?.TargetIdentifier is { } fetched
            && repository.Lookup<TagAnnotation>(fetched) is { } tag
            && tag.Name == name
            && tag.Target.Id == commit.Id
            ? tag
            : null;
    }
}
