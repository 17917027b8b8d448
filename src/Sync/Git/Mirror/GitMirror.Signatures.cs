using System.Collections.Concurrent;
using GitOpsOperator.Sync.Git.Signatures;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Checks of signatures. If they are required, a revision counts only once this process has checked it: an earlier process may not have had
/// to.
/// </summary>
public sealed partial class GitMirror
{
    private const string Tags = "refs/tags/";

    private readonly ConcurrentDictionary<string, bool> _checked = [];

    private bool IsTrusted(string revision) => !Options.IsSigned || _checked.ContainsKey(revision);

    /// <param name="fetched">A commit, or a tag of one.</param>
    /// <returns>Why it is not to be followed; null where it is, or is not there.</returns>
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
        var reason = await keys.FindSignatureFaultAsync(ofCommit, cancellationToken);
        if (reason is not null && ofTag is not null)
        {
            // Whoever signs a tag vouches for the commit that it names.
            reason = await keys.FindSignatureFaultAsync(ofTag, cancellationToken) is { } reasonOfTag
                ? $"{reason}; of its tag: {reasonOfTag}"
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
    /// The annotated tag that is followed, where it is of this commit. One that bears another name was put in this one's place: then its
    /// signature says nothing.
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
