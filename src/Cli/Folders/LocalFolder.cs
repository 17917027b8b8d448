using System.Text;
using GitOpsOperator.Operator;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Cli;

/// <summary>
/// A folder or file that the user passed on the command line. The command renders it in the same way as the operator renders a repository.
/// </summary>
/// <param name="mode">The value of <c>--render</c>. Null to use the repository's setting.</param>
internal sealed class LocalFolder(string path, ImmutableArray<IDomainModule> modules, RenderMode? mode = null)
{
    private readonly ImmutableArray<ManifestKind> _kinds = Modules.ListReadableKinds(modules);
    private readonly WorkingCopy? _checkout = WorkingCopy.Find(path);

    public string Path => path;

    /// <summary>The URLs and destinations from the command line, which extend the configured values.</summary>
    public RepositoryIdentity Identity { get; init; } = RepositoryIdentity.Unknown;

    private WorkingFolder Folder => field ??= new(path, _checkout?.Root, new(_kinds, TimeProvider.System));

    /// <summary>Reads the path as if it were the configured folder of a repository.</summary>
    /// <exception cref="IOException">The path does not exist or cannot be read.</exception>
    public LocalManifests Read() => ReadStandalone(RenderMode.Kustomize);

    /// <summary>Returns the clusters that the path defines, regardless of which operator manages them.</summary>
    public ImmutableArray<ClusterKey> ListClusters() =>
        [.. Read().Interpret(new(Modules.ListKinds(modules))).Manifests.Select(manifest => manifest.Key)];

    /// <summary>
    /// Reads the path with the settings from the operator's configuration. The path may be a Kustomize base for an overlay in the
    /// repository's configured folder. In that case, the result contains the final manifests that the operator builds from the base.
    /// </summary>
    /// <param name="location">The folder's location, or null if the folder is not in a configured repository.</param>
    /// <exception cref="IOException">The path does not exist or cannot be read.</exception>
    public LocalManifests Read(OperatorConfiguration configuration, FolderLocation? location)
    {
        var folders =
            location is { IsGuessed: false } && Directory.Exists(path)
                ? location.Repositories.Select(ReadTrackedFolder).OfType<TrackedFolder>().ToList()
                : [];
        if (folders.Count == 0)
        {
            var repositories = location?.Repositories ?? [.. configuration.Repositories];
            var modes = repositories.Select(repository => repository.Render).Distinct().ToList();
            return ReadStandalone(
                modes is [var commonMode] ? commonMode : RenderMode.Kustomize,
                repositories is [var onlyRepository] ? onlyRepository : null
            );
        }

        // Also list the files that no configured repository uses. The command warns that the operator ignores these files.
        var plainManifests = ToManifests(Render(RenderMode.Plain, RepositoryIdentity.Unknown, trackedPath: null));
        var trackedFiles = folders.SelectMany(folder => folder.Manifests.Files).DistinctBy(file => (file.Path, file.BlobId));
        var findings = folders
            .SelectMany(folder => folder.Manifests.Findings)
            .Concat(plainManifests.Findings.Where(finding => IsUncovered(finding.Location.Path)))
            .Distinct();
        return new([.. trackedFiles, .. plainManifests.Files.Where(file => IsUncovered(file.Path))], [.. findings]);

        bool IsUncovered(string file) => !folders.Exists(folder => folder.Covers(location!.ToRepositoryPath(file), file));
    }

    /// <summary>Reads the path at the base commit and on disk. Paths in the result start at the root of the checkout.</summary>
    /// <exception cref="IOException">The path is not in a checkout, or the base is missing.</exception>
    public CheckoutComparison ReadVersions(string baseRef)
    {
        var checkout = _checkout ?? throw new IOException($"{path} is not in a Git checkout. Specify a folder of your clone");
        var identity = Identity with { Urls = Identity.Urls.AddRange(checkout.ReadRemotes()) };
        using var scratch = new ScratchFolder();
        var versions = new CheckoutVersions(
            checkout.Root,
            checkout.GetRelativePath(path),
            new(_kinds, TimeProvider.System),
            mode ?? RenderMode.Kustomize,
            identity
        ).Read(baseRef, scratch.Path);
        return new(Interpret(versions.Before), Interpret(versions.After), versions.ChangedPaths);
    }

    private CheckoutVersion Interpret(FolderVersion version)
    {
        var filter = new ManifestFilter(_kinds);
        var documents = version.Rendered is RevisionFiles.PathMissing ? new([], []) : ToManifests(version.Rendered);
        var manifestFiles = documents.Files.RemoveAll(file => !filter.MentionsOwnKind(Encoding.UTF8.GetString(file.Content.Span)));
        var manifests = (documents with { Files = manifestFiles }).Interpret(new(Modules.ListKinds(modules)));
        var specifiedPath = _checkout!.GetRelativePath(path);
        var files =
            from text in version.Texts.UnionBy(version.OtherChanges, entry => entry.Key)
            select new CheckoutFile(text.Key, text.Value)
            {
                IsInScope = version.Texts.ContainsKey(text.Key),
                IsExplicit = text.Key == specifiedPath,
            };
        return new(manifests, files.ToImmutableSortedDictionary(file => file.Path, file => file, StringComparer.Ordinal))
        {
            Rendered = manifestFiles,
            BuildInputs = (version.Rendered as RevisionFiles.Read)?.Inputs ?? [],
            BuildError = (version.Rendered as RevisionFiles.BuildFailed)?.Error,
        };
    }

    private LocalManifests ReadStandalone(RenderMode defaultMode, RepositoryConfiguration? repository = null)
    {
        if (File.Exists(path))
        {
            return ReadFile(mode ?? defaultMode);
        }

        var remotes = _checkout?.ReadRemotes().ToList() ?? [];
        if (remotes.Count > 0 && repository is not null)
        {
            remotes.AddRange(repository.FormerUrls);
        }

        var identity = new RepositoryIdentity([.. remotes], Ref: null) { ArgoDestinations = repository?.ListArgoDestinations() ?? [] };
        return Directory.Exists(path)
            ? ToManifests(Render(mode ?? defaultMode, identity, trackedPath: null))
            : throw new FileNotFoundException($"{path}: no such file or directory");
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
        if (renderMode == RenderMode.Plain || !hasKnownKind || Folder.FindKustomizationOfPatch() is not { } kustomization)
        {
            return new([file], []);
        }

        var message = $"cannot check this file on its own, because it is a patch in {kustomization}. Specify that kustomization's folder";
        return new([], [new(FindingSeverity.Warning, new(path, 1, 1), "", message, RenderRules.PatchSkipped.Id)]);
    }

    /// <returns>The rendered folder, or null if the repository entry uses no files from this folder.</returns>
    private TrackedFolder? ReadTrackedFolder(RepositoryConfiguration repository)
    {
        var localPath = _checkout!.GetRelativePath(path);
        var isContained = TreePath.IsWithin(repository.Path, localPath);
        if (!isContained && (mode ?? repository.Render) == RenderMode.Plain)
        {
            return null;
        }

        var files = Render(
            mode ?? repository.Render,
            new([repository.Url, .. repository.FormerUrls], repository.Ref) { ArgoDestinations = repository.ListArgoDestinations() },
            repository.Path
        );
        var revision = files as RevisionFiles.Read;
        var isAffected = files is RevisionFiles.BuildFailed failed ? IsAffectedBy(failed.Error) : revision?.Inputs.Any(IsInFolder) == true;
        var usesFolder = isContained || isAffected;
        if (files is RevisionFiles.PathMissing || !usesFolder)
        {
            return null;
        }

        var manifests = ToManifests(files);
        return new(
            repository.Path,
            isContained ? manifests : SelectAffectedBuilds(manifests),
            revision?.Inputs ?? [],
            IsFailed: files is RevisionFiles.BuildFailed
        );

        bool IsAffectedBy(Finding error) =>
            error.Rule == RevisionFiles.LinkRule || IsInFolder(error.Location.Path) || TreePath.IsWithin(localPath, repository.Path);
    }

    /// <summary>
    /// Keeps only the Kustomize builds that use a file from this folder. All manifests of such a build are kept, because planning a cluster
    /// requires all of its resources.
    /// </summary>
    private static LocalManifests SelectAffectedBuilds(LocalManifests manifests)
    {
        var entries = manifests
            .Files.Where(file => IsInFolder(file.Path) || file.Rendering?.Origin.Inputs.Paths.Any(IsInFolder) == true)
            .Select(file => file.EntryPath)
            .ToHashSet();
        return new(
            manifests.Files.RemoveAll(file => !entries.Contains(file.EntryPath)),
            manifests.Findings.RemoveAll(finding => finding.Severity == FindingSeverity.Warning && !IsInFolder(finding.Location.Path))
        );
    }

    private static bool IsInFolder(string file) => !file.StartsWith("../", StringComparison.Ordinal);

    private RevisionFiles Render(RenderMode renderMode, RepositoryIdentity identity, string? trackedPath)
    {
        using var scratch = new ScratchFolder();
        identity = identity with
        {
            Urls = identity.Urls.AddRange(Identity.Urls),
            ArgoDestinations = [.. identity.ArgoDestinations, .. Identity.ArgoDestinations],
        };
        return Folder.Read(scratch.Path, renderMode, identity, trackedPath);
    }

    private static LocalManifests ToManifests(RevisionFiles files) =>
        files switch
        {
            RevisionFiles.Read revision => new(revision.Files, revision.Findings),
            RevisionFiles.Empty empty => new([], empty.Findings),
            RevisionFiles.BuildFailed failed => new([], [failed.Error]),
            RevisionFiles.Unusable unusable => throw new IOException(unusable.Message),
            _ => throw new InvalidOperationException($"Unknown read result: {files.GetType().Name}"),
        };

    /// <param name="Folder">The repository's configured folder, relative to the repository's root.</param>
    /// <param name="IsFailed">True if the Kustomize build failed. The input files of a failed build are unknown.</param>
    private sealed record TrackedFolder(string Folder, LocalManifests Manifests, ImmutableHashSet<string> Inputs, bool IsFailed)
    {
        public bool Covers(string pathInRepository, string file) =>
            IsFailed || Inputs.Contains(file) || TreePath.IsWithin(pathInRepository, Folder);
    }
}
