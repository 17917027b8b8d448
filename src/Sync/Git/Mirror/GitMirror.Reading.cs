using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Inputs;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>Reads the manifests under the configured path.</summary>
public sealed partial class GitMirror
{
    /// <summary>Renders the followed folder. If null, every YAML file is read as it is.</summary>
    public ManifestRenderer? Renderer { get; private init; }

    /// <summary>
    /// The mode of every reading. The operator replaces <see cref="RenderMode.Auto"/> once it has seen the live clusters.
    /// </summary>
    public RenderMode Mode { get; set; }

    /// <summary>Reads a revision that a poll has reported.</summary>
    /// <param name="spend">Receives the bytes of each file before it is read, and throws to end the reading.</param>
    /// <param name="mode">Overrides <see cref="Mode"/> for this reading.</param>
    /// <exception cref="IOException">The revision is missing, or the local copy is damaged.</exception>
    public RevisionFiles ReadFiles(string revision, Action<long>? spend = null, RenderMode? mode = null) =>
        _repository.Read(repository =>
            Read(repository, Find(repository, revision).Tree, Request($"revision {revision[..12]}") with { Mode = mode ?? Mode }, spend)
        );

    /// <summary>Reads the tree that merging a pull request produced.</summary>
    /// <param name="name">The tree's name in messages.</param>
    /// <exception cref="IOException">The tree is missing, or the local copy is damaged.</exception>
    public RevisionFiles ReadTree(string tree, string name, Action<long>? spend = null) =>
        _repository.Read(repository =>
        {
            var root =
                repository.Lookup<Tree>(tree) ?? throw new IOException($"The tree {tree} is not in the mirror {repository.Info.Path}.");
            return Read(repository, root, Request(name) with { IsPullRequest = true }, spend);
        });

    private RenderRequest Request(string name) =>
        new(
            name,
            Options.Path,
            Mode,
            new RepositoryIdentity([Options.Url, .. Options.FormerUrls], Options.Ref) { ArgoDestination = Options.ArgoDestination }
        )
        {
            Share = Options.Share,
            HolesAreDamage = _repository.MayRebuild,
        };

    private RevisionFiles Read(Repository repository, Tree tree, RenderRequest request, Action<long>? spend)
    {
        var root = new GitRoot(repository, tree);
        return Renderer is null
            ? new FolderReader(repository, Options.Limits, request.HolesAreDamage, spend).Read(root, request.Name, request.Path)
            : Renderer.Render(new(root, Options.Limits, Renderer.Filter, spend), repository, request);
    }
}
