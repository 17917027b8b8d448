using System.Collections.Immutable;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Rendering;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// A bare copy of one repository: follows one ref of the remote, and reads documents straight from the object database,
/// without ever writing a work tree. Methods may be called from any thread; polls wait for each other, reads for nobody.
/// </summary>
public sealed partial class GitMirror : IDisposable
{
    /// <summary>What the remote ref pointed to when it was last fetched.</summary>
    private const string FetchedRef = "refs/gitops/fetched";

    /// <summary>The commit that was last reported as <see cref="PollResult.Advanced"/>. Differs from the fetched one while a rewrite is
    /// refused.</summary>
    private const string AcceptedRef = "refs/gitops/accepted";

    private readonly BareRepository _repository;
    private readonly AcceptedRevision _accepted;
    private readonly LastChanges _lastChanges;
    private string? _revision;

    private GitMirror(BareRepository repository, AcceptedRevision accepted)
    {
        _repository = repository;
        _accepted = accepted;
        _lastChanges = new(repository.Options.Limits.MaxHistoryCommits);
    }

    public RepositoryOptions Options => _repository.Options;

    /// <summary>The revision accepted last, also by an earlier process on the same folder; null where there is none or the folder does not
    /// tell, and polls say why.</summary>
    public string? Revision => Accepted is { } accepted && IsTrusted(accepted) ? accepted : null;

    /// <summary>Also where its signature was not checked yet, or is not good any more.</summary>
    private string? Accepted => _revision ??= _accepted.Read() ?? AcceptedInCopy();

    /// <summary>
    /// Says which revision was accepted last, whatever this folder remembers: another replica may have accepted newer ones since. A branch
    /// that does not have it was rewritten.
    /// </summary>
    public void Recall(string revision)
    {
        if (RefSelector.IsCommit(revision))
        {
            _revision = revision;
        }
    }

    /// <summary>Touches no file: what is wrong with the folder is the error of a poll.</summary>
    /// <param name="directory">Made if missing; used by this mirror alone.</param>
    /// <param name="renderer">If null, every YAML file is read as it is.</param>
    /// <exception cref="ArgumentException">The options are not usable.</exception>
    public static GitMirror Open(
        string directory,
        RepositoryOptions options,
        GitNetwork network,
        ManifestRenderer? renderer = null,
        RenderMode mode = RenderMode.Auto
    ) =>
        new(
            BareRepository.Open(
                directory,
                options,
                network,
                options.Ref,
                new()
                {
                    Operation = GitNetworkOperation.Fetch,
                    RemoteRefs = RefSelector.IsCommit(options.Ref) ? [] : RefSelector.Candidates(options.Ref),
                    LocalRef = FetchedRef,
                    MaxBytes = options.Limits.MaxFetchBytes,
                }
            ),
            new(directory, $"{options.Url} {options.Ref}")
        )
        {
            Renderer = renderer,
            Mode = mode,
        };

    public async Task<PollResult> PollAsync(CancellationToken cancellationToken)
    {
        using var held = await _repository.LockAsync(cancellationToken);
        try
        {
            var result = await _repository.RunAsync(() => FollowAsync(cancellationToken), cancellationToken);
            if (result is PollResult.Failed && Options.IsSigned && Accepted is { } accepted)
            {
                // The error is of what is there now; what was accepted before may be followed on.
                await DistrustAsync(accepted, cancellationToken);
            }

            return result;
        }
        catch (DamagedCopyException e)
        {
            return new PollResult.Failed(new(e.Kind, e.Message));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new PollResult.Failed(new(SyncErrorKind.Local, $"{Options.Url} could not be read: {e.Message}"));
        }
    }

    /// <summary>Whether there is a file or folder of this path at a revision, also outside the configured one.</summary>
    /// <exception cref="IOException">The revision is not there, or the copy on disk is damaged.</exception>
    public bool Has(string revision, string path) => _repository.Read(repository => Find(repository, revision)[path] is not null);

    /// <exception cref="IOException">The revision is not there, or the copy on disk is damaged.</exception>
    public RevisionInfo Describe(string revision) =>
        _repository.Read(repository =>
        {
            var commit = Find(repository, revision);
            return new RevisionInfo(commit.Sha, commit.Committer.When, commit.Author.Name, commit.MessageShort);
        });

    /// <summary>The newest commits that a revision holds, itself among them.</summary>
    /// <exception cref="IOException">The revision is not there, or the copy on disk is damaged.</exception>
    public ImmutableHashSet<string> NewestCommits(string revision, int most) =>
        _repository.Read(repository =>
            repository
                .Commits.QueryBy(new CommitFilter { IncludeReachableFrom = Find(repository, revision), SortBy = CommitSortStrategies.Time })
                .Take(most)
                .Select(commit => commit.Sha)
                .ToImmutableHashSet()
        );

    /// <summary>
    /// Returns the commit that last changed the files of each manifest. A manifest is left out if its file does not exist, or if the
    /// change is older than the limit on history.
    /// </summary>
    /// <exception cref="IOException">The revision is not there, or the copy on disk is damaged.</exception>
    public ImmutableDictionary<ManifestFiles, string> LastCommitsThatChanged(string revision, IEnumerable<ManifestFiles> manifests) =>
        _repository.Read(repository => _lastChanges.Find(repository, Find(repository, revision), manifests));

    /// <summary>Bytes that the copy takes on disk.</summary>
    public long Size => _repository.Size;

    /// <summary>Drops what is no longer followed nor proposed, where it has become much.</summary>
    /// <returns>Bytes before and after; null where it was not worth the work.</returns>
    /// <exception cref="IOException">The copy cannot be used, or the disk does not take another; the message says why.</exception>
    public Task<(long Before, long After)?> PruneAsync(CancellationToken cancellationToken) =>
        _repository.PruneAsync(growth: null, cancellationToken);

    /// <summary>Whether a commit is there; one that was fetched may have gone with a damaged copy.</summary>
    public bool Has(string commit) => _repository.Read(repository => repository.Lookup<Commit>(commit) is not null);

    public void Dispose() => _repository.Dispose();

    private async Task<PollResult> FollowAsync(CancellationToken cancellationToken)
    {
        var configured = Options.Ref;
        if (RefSelector.IsCommit(configured) && Revision == configured && Has(configured))
        {
            // A commit never becomes another one: nothing to ask.
            return new PollResult.Unchanged(configured);
        }

        var reply = await _repository.FollowAsync(cancellationToken);
        if (reply.Error is { } kind)
        {
            return new PollResult.Failed(SyncErrors.Reading(kind, reply.Message, Options));
        }

        var fetched = RefSelector.IsCommit(configured) ? configured : reply.RemoteId;
        return await DistrustAsync(fetched, cancellationToken) is { } distrusted
            ? new PollResult.Failed(distrusted)
            : Evaluate(fetched, reply.RemoteRef);
    }

    private PollResult Evaluate(string fetched, string remoteRef)
    {
        var before = Accepted;
        var result = _repository.Read(repository => Evaluate(repository, before, fetched, remoteRef));
        if (result is PollResult.Advanced { Revision: var accepted })
        {
            _accepted.Write(accepted);
            _revision = accepted;
        }

        return result;
    }

    private PollResult Evaluate(Repository repository, string? before, string fetched, string remoteRef)
    {
        var target = Peel(repository, fetched);
        if (target is Tree or Blob)
        {
            return new PollResult.Failed(SyncErrors.NoCommit(Options));
        }

        if (target is not Commit commit)
        {
            if (repository.Refs[FetchedRef]?.TargetIdentifier == fetched && _repository.MayRebuild)
            {
                throw Lost(repository, fetched);
            }

            return new PollResult.Failed(SyncErrors.Reading(SyncErrorKind.RefMissing, "", Options));
        }

        if (before == commit.Sha)
        {
            Keep(repository, commit);
            return new PollResult.Unchanged(commit.Sha);
        }

        var accepted = before is null ? null : repository.Lookup<Commit>(before);
        if (before is not null && accepted is null && repository.Refs[AcceptedRef]?.TargetIdentifier == before)
        {
            throw Lost(repository, before);
        }

        // Tags and commits are named by people who mean just that one; only a branch promises to go forward. A copy that was fetched anew
        // has all of the branch's history: what is not in it, the branch has left behind.
        var rewritten =
            before is not null
            && remoteRef.StartsWith("refs/heads/", StringComparison.Ordinal)
            && (accepted is null || repository.ObjectDatabase.FindMergeBase(accepted, commit)?.Id != accepted.Id);
        if (rewritten && !Options.AllowRewrite && !IsMeant(commit, before!))
        {
            return new PollResult.Failed(SyncErrors.Rewritten(Options, before!, commit.Sha));
        }

        Keep(repository, commit);
        return new PollResult.Advanced(before, commit.Sha, rewritten);
    }

    /// <summary>A person says in the new tip's message which revision it takes the place of.</summary>
    private static bool IsMeant(Commit tip, string before) =>
        tip
            .Message.Split('\n')
            .Any(line =>
                line.StartsWith(SyncErrors.RewriteTrailer, StringComparison.Ordinal)
                && line[SyncErrors.RewriteTrailer.Length..].Trim() is { Length: >= 12 } named
                && before.StartsWith(named, StringComparison.Ordinal)
            );

    /// <summary>Has the accepted commit stay in the copy, whatever becomes of the branch.</summary>
    private static void Keep(Repository repository, Commit accepted)
    {
        if (repository.Refs[AcceptedRef]?.TargetIdentifier != accepted.Sha)
        {
            repository.Refs.Add(AcceptedRef, accepted.Id, allowOverwrite: true);
        }
    }

    /// <summary>Reads the accepted revision from the copy itself, for when the file beside it is missing.</summary>
    private string? AcceptedInCopy()
    {
        try
        {
            return _repository.Read(repository => repository.Refs[AcceptedRef]?.TargetIdentifier);
        }
        catch (IOException)
        {
            // The next poll meets the same and says it.
            return null;
        }
    }

    /// <summary>Returns the object that an id leads to through tags; null where the copy lacks one on the way.</summary>
    private static GitObject? Peel(Repository repository, string id)
    {
        var found = repository.Lookup(id);
        while (found is TagAnnotation tag)
        {
            found = tag.Target;
        }

        return found;
    }

    private static Commit Find(Repository repository, string revision) =>
        repository.Lookup<Commit>(revision)
        ?? throw (
            repository.Refs[AcceptedRef]?.TargetIdentifier == revision
                ? Lost(repository, revision)
                : new IOException($"Revision {revision} is not in the copy {repository.Info.Path}.")
        );

    private static DamagedCopyException Lost(Repository repository, string revision) =>
        new($"The copy in {repository.Info.Path} is damaged: revision {revision} is missing. It is fetched anew by itself.");
}
