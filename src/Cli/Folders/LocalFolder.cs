using System.Text;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Cli.Folders;

/// <summary>
/// A folder or file that the user passed on the command line. The command renders it in the same way as the operator renders a repository.
/// </summary>
/// <param name="renderModeOverride">The value of <c>--render</c>. Null to use the repository's setting.</param>
internal sealed class LocalFolder(string path, ImmutableArray<IDomainModule> modules, RenderMode? renderModeOverride = null)
{
    private readonly ImmutableArray<ManifestKind> _kinds = Modules.ListReadableKinds(modules);
    private readonly WorkingCopy? _checkout = WorkingCopy.Find(path);

    public string Path => path;

    /// <summary>The root of the Git checkout that contains the path, or null.</summary>
    public string? CheckoutRoot => _checkout?.Root;

    /// <summary>The URLs and destinations from the command line, which extend the configured values.</summary>
    public RepositoryIdentity CommandLineIdentity { get; init; } = RepositoryIdentity.Unknown;

    private WorkingFolder Folder => field ??= new(path, _checkout?.Root, new(_kinds, TimeProvider.System));

    /// <summary>Reads the path as if it were the configured folder of a repository.</summary>
    /// <exception cref="IOException">The path does not exist or cannot be read.</exception>
    public LocalManifests Read() => ReadStandalone(RenderMode.Kustomize);

    /// <summary>Returns the clusters that the path defines, regardless of which operator manages them.</summary>
    public ImmutableArray<ClusterKey> ListClusters() =>
        [.. Read().ParseDesiredState(new(Modules.ListKinds(modules))).Manifests.Select(manifest => manifest.Key)];

    /// <summary>
    /// Reads the path with the settings from the operator's configuration. The path may be a Kustomize base for an overlay in the
    /// repository's configured folder. In that case, the result contains the final manifests that the operator builds from the base.
    /// </summary>
    /// <param name="location">The folder's location, or null if the folder is not in a configured repository.</param>
    /// <exception cref="IOException">The path does not exist or cannot be read.</exception>
    public LocalManifests Read(OperatorConfiguration configuration, FolderLocation? location)
    {
        if (location is { IsGuessed: false } && Directory.Exists(path))
        {
            var trackedFolders = location.Repositories.Select(ReadTrackedFolder).OfType<TrackedFolder>().ToList();
            if (trackedFolders.Count > 0)
            {
                return MergeWithUntrackedFiles(trackedFolders, location);
            }
        }

        var repositories = location?.Repositories ?? [.. configuration.Repositories];
        var modes = repositories.Select(repository => repository.Render).Distinct().ToList();
        var defaultMode = modes.Count == 1 ? modes[0] : RenderMode.Kustomize;
        var onlyRepository = repositories.Length == 1 ? repositories[0] : null;
        return ReadStandalone(defaultMode, onlyRepository);
    }

    /// <summary>Adds the files that no configured repository uses, so that the command can warn that the operator ignores them.</summary>
    private LocalManifests MergeWithUntrackedFiles(List<TrackedFolder> trackedFolders, FolderLocation location)
    {
        bool IsUntracked(string file) => !trackedFolders.Exists(folder => folder.Covers(location.ToRepositoryPath(file), file));

        var plainManifests = ToManifests(Render(RenderMode.Plain, RepositoryIdentity.Unknown, trackedPath: null));
        var trackedFiles = trackedFolders.SelectMany(folder => folder.Manifests.Files).DistinctBy(file => (file.Path, file.BlobId));
        var untrackedFiles = plainManifests.Files.Where(file => IsUntracked(file.Path));
        var trackedFindings = trackedFolders.SelectMany(folder => folder.Manifests.Findings);
        var untrackedFindings = plainManifests.Findings.Where(finding => IsUntracked(finding.Location.Path));
        return new([.. trackedFiles, .. untrackedFiles], [.. trackedFindings.Union(untrackedFindings)])
        {
            Prerequisites = trackedFolders.SelectMany(folder => folder.Manifests.Prerequisites),
        };
    }

    /// <param name="revisions">Two revisions of the checkout that contains the path.</param>
    public ChangeRenderer CreateChangeRenderer(RevisionPair revisions) =>
        new(
            revisions,
            _checkout!.GetRelativePath(path),
            new(_kinds, TimeProvider.System),
            new(Modules.ListKinds(modules)),
            renderModeOverride ?? RenderMode.Kustomize,
            CommandLineIdentity with
            {
                Urls = CommandLineIdentity.Urls.AddRange(_checkout.ReadRemoteUrls()),
                IsPreview = true,
            }
        );

    private LocalManifests ReadStandalone(RenderMode defaultMode, RepositoryConfiguration? repository = null)
    {
        var renderMode = renderModeOverride ?? defaultMode;
        if (File.Exists(path))
        {
            return ReadFile(renderMode);
        }

        var identity = ReadIdentityFromRemotes(repository);
        if (!Directory.Exists(path))
        {
            throw new FileNotFoundException($"{path}: no such file or directory");
        }

        return ToManifests(Render(renderMode, identity, trackedPath: null));
    }

    private RepositoryIdentity ReadIdentityFromRemotes(RepositoryConfiguration? repository)
    {
        var urls = _checkout?.ReadRemoteUrls().ToList() ?? [];
        if (urls.Count > 0 && repository is not null)
        {
            urls.AddRange(repository.FormerUrls);
        }

        return new([.. urls], Ref: null) { ArgoDestinations = [.. repository?.ArgoDestinations ?? []] };
    }

    /// <summary>
    /// Reads a single file. If the file is a Kustomize patch, it is skipped with a warning, because a patch can be validated only as part
    /// of a build. A pre-commit hook can pass a patch, because the hook passes every changed file to the command.
    /// </summary>
    private LocalManifests ReadFile(RenderMode renderMode)
    {
        var filter = new ManifestFilter(_kinds);
        var file = WorkingFolder.ReadFile(path, filter);
        var hasKnownKind = filter.MentionsOwnKind(Encoding.UTF8.GetString(file.Content.Span));
        var canBePatch = renderMode != RenderMode.Plain && hasKnownKind;
        var kustomization = canBePatch ? Folder.FindKustomizationOfPatch() : null;
        if (kustomization is null)
        {
            return LocalManifests.FromFile(file);
        }

        var message = $"cannot check this file on its own, because it is a patch in {kustomization}. Specify that kustomization's folder";
        var warning = new Finding(FindingSeverity.Warning, new(path, Line: 1, Column: 1), Field: "", message, RenderRules.PatchSkipped.Id);
        return new(Files: [], [warning]);
    }

    /// <returns>The rendered folder, or null if the repository entry uses no files from this folder.</returns>
    private TrackedFolder? ReadTrackedFolder(RepositoryConfiguration repository)
    {
        var localPath = _checkout!.GetRelativePath(path);
        var renderMode = renderModeOverride ?? repository.Render;
        var containsTrackedFolder = TreePath.IsWithin(repository.Path, localPath);
        if (!containsTrackedFolder && renderMode == RenderMode.Plain)
        {
            return null;
        }

        var files = Render(renderMode, repository.Identity, repository.Path);
        var usesLocalFolder = containsTrackedFolder || MayDependOnLocalFolder(files, localPath, repository.Path);
        if (files is RevisionFiles.PathMissing || !usesLocalFolder)
        {
            return null;
        }

        var allManifests = ToManifests(files);
        var relevantManifests = containsTrackedFolder ? allManifests : SelectAffectedBuilds(allManifests);
        var inputs = (files as RevisionFiles.Read)?.Inputs ?? [];
        return new(repository.Path, relevantManifests, inputs, IsFailed: files is RevisionFiles.BuildFailed);
    }

    private static bool MayDependOnLocalFolder(RevisionFiles files, string localPath, string trackedPath)
    {
        if (files is RevisionFiles.BuildFailed { Error: var error })
        {
            var isLinkError = error.Rule == RevisionFiles.LinkRule;
            var mayOriginateInFolder = isLinkError || IsInFolder(error.Location.Path);
            return mayOriginateInFolder || TreePath.IsWithin(localPath, trackedPath);
        }

        return files is RevisionFiles.Read revision && revision.Inputs.Any(IsInFolder);
    }

    /// <summary>
    /// Keeps only the Kustomize builds that use a file from this folder. All manifests of such a build are kept, because planning a cluster
    /// requires all of its resources.
    /// </summary>
    private static LocalManifests SelectAffectedBuilds(LocalManifests manifests)
    {
        var affectedEntryPaths = manifests.Files.Where(IsBuiltFromLocalFolder).Select(file => file.EntryPath).ToHashSet();
        return new(
            manifests.Files.RemoveAll(file => !affectedEntryPaths.Contains(file.EntryPath)),
            manifests.Findings.RemoveAll(finding => finding.Severity == FindingSeverity.Warning && !IsInFolder(finding.Location.Path))
        )
        {
            Prerequisites = manifests.Prerequisites,
        };
    }

    private static bool IsBuiltFromLocalFolder(SourceFile file) =>
        IsInFolder(file.Path) || (file.Rendering is { } rendering && rendering.Origin.Inputs.Paths.Any(IsInFolder));

    private static bool IsInFolder(string file) => !file.StartsWith("../", StringComparison.Ordinal);

    private RevisionFiles Render(RenderMode renderMode, RepositoryIdentity identity, string? trackedPath)
    {
        using var scratch = new ScratchFolder();
        identity = identity with
        {
            Urls = identity.Urls.AddRange(CommandLineIdentity.Urls),
            ArgoDestinations = [.. identity.ArgoDestinations, .. CommandLineIdentity.ArgoDestinations],
        };
        return Folder.Read(scratch.Path, renderMode, identity, trackedPath);
    }

    private static LocalManifests ToManifests(RevisionFiles files) =>
        files switch
        {
            RevisionFiles.Read revision => new(revision.Files, revision.Findings) { Prerequisites = revision.ListPrerequisites() },
            RevisionFiles.Empty empty => new([], empty.Findings),
            RevisionFiles.BuildFailed failed => new([], [failed.Error]),
            RevisionFiles.Unusable unusable => throw new IOException(unusable.Message),
        };

    /// <param name="Folder">The repository's configured folder, relative to the repository's root.</param>
    /// <param name="IsFailed">True if the Kustomize build failed. The input files of a failed build are unknown.</param>
    private sealed record TrackedFolder(string Folder, LocalManifests Manifests, ImmutableHashSet<string> Inputs, bool IsFailed)
    {
        public bool Covers(string pathInRepository, string file) =>
            IsFailed || Inputs.Contains(file) || TreePath.IsWithin(pathInRepository, Folder);
    }
}
