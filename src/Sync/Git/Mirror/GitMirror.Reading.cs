using GitOpsOperator.Sync.Rendering;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>Reads the manifests under the configured path.</summary>
public sealed partial class GitMirror
{
    /// <summary>The renderer for the configured folder. If null, every YAML file is read without rendering.</summary>
    public ManifestRenderer? Renderer { get; private init; }

    /// <summary>The default render mode. The operator replaces the configured mode after it has read the recorded mode.</summary>
    public RenderMode Mode { get; set; }

    /// <summary>Reads the manifest files of a revision that <c>PollAsync</c> has returned.</summary>
    /// <param name="chargeBytes">
    /// A callback that receives the size of each file before the file is read. The callback can throw to abort the read.
    /// </param>
    /// <param name="mode">Overrides <see cref="Mode"/> for this call.</param>
    /// <exception cref="IOException">The revision is missing, or the mirror is corrupt.</exception>
    public RevisionFiles ReadFiles(string revision, Action<long>? chargeBytes = null, RenderMode? mode = null) =>
        _repository.Read(repository =>
        {
            var tree = GetCommit(repository, revision).Tree;
            var request = CreateRenderRequest($"revision {revision[..12]}") with { Mode = mode ?? Mode };
            return ReadOrRenderManifests(repository, tree, request, chargeBytes);
        });

    /// <summary>Reads the manifest files from the merged tree of a pull request.</summary>
    /// <param name="displayName">The name of the tree, for use in messages.</param>
    /// <exception cref="IOException">The tree is missing, or the mirror is corrupt.</exception>
    public RevisionFiles ReadPullRequestFiles(string treeId, string displayName, Action<long>? chargeBytes = null) =>
        _repository.Read(repository =>
        {
            var root = repository.Lookup<Tree>(treeId)
                ?? throw new IOException($"Cannot find tree {treeId} in the mirror {repository.Info.Path}.");
            return ReadOrRenderManifests(repository, root, CreateRenderRequest(displayName) with { IsPullRequest = true }, chargeBytes);
        });

    public bool HasInTree(string tree, string path) => _repository.Read(repository => repository.Lookup<Tree>(tree)?[path] is not null);

    private RepositoryIdentity Identity =>
        new([Options.Url, .. Options.FormerUrls], Options.Ref) { ArgoDestinations = Options.ArgoDestinations };

    /// <summary>Pairs the target with the result of merging the head. Each read merges again, because the tree can be pruned.</summary>
    /// <param name="createMeter">Creates the meter of one read, or returns null if the memory is not limited.</param>
    public RevisionPair PairWithMerge(string target, string head, Func<IReadingMeter?> createMeter) =>
        new MergePair(this, target, head, createMeter);

    private RenderRequest CreateRenderRequest(string treeName) =>
        new(treeName, Options.Path, Mode, Identity) { Share = Options.Share, MissingIsCorrupt = _repository.MayRebuild };

    private RevisionFiles ReadOrRenderManifests(Repository repository, Tree tree, RenderRequest request, Action<long>? chargeBytes)
    {
        var root = new GitRoot(repository, tree);
        return Renderer is null
            ? new FolderReader(repository, Options.Limits, request.MissingIsCorrupt, chargeBytes).Read(root, request.Name, request.Path)
            : Renderer.Render(new(root, Options.Limits, Renderer.Filter, chargeBytes), repository, request);
    }

    private sealed class MergePair(GitMirror mirror, string target, string head, Func<IReadingMeter?> createMeter) : RevisionPair
    {
        internal override T Open<T>(Func<OpenTrees, T> read)
        {
            var merge = mirror.Merge(target, head) as MergeOutcome.Merged ?? throw new IOException($"Cannot merge {head} into {target}.");
            var meter = createMeter();
            using var reservedMemory = meter as IDisposable;
            return mirror._repository.Read(repository =>
            {
                var before = GetCommit(repository, target).Tree;
                var after = repository.Lookup<Tree>(merge.Tree);
                using var changes = repository.Diff.Compare<TreeChanges>(
                    before,
                    after,
                    new LibGit2Sharp.CompareOptions { Similarity = SimilarityOptions.None }
                );
                HashSet<string> changedPaths = [.. changes.Select(change => change.Path)];
                var trees = new OpenTrees(
                    new GitRoot(repository, before),
                    new GitRoot(repository, after),
                    changedPaths,
                    repository.Info.Path
                );
                return read(trees with { ChargeBytes = meter is null ? null : meter.TrackMemory });
            });
        }
    }
}
