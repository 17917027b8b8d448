using GitOpsOperator.Cli.Offline;
using GitOpsOperator.Operator.Repositories.Evaluation;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Cli.Folders;

/// <summary>The manifests in a local folder, as the operator would read them after a commit.</summary>
internal sealed record FolderManifests(ImmutableArray<SourcedManifest> Manifests, ImmutableArray<Finding> Findings, RevisionInput Revision)
{
    public ImmutableArray<ClusterKey> RemovedClusters => RevisionEvaluation.Evaluate(Revision).RemovedKeys;

    /// <summary>The folder's location in a configured repository, or null if the folder is not in a configured repository.</summary>
    public FolderLocation? Location { get; init; }

    /// <summary>The files that the operator would read.</summary>
    public ImmutableArray<SourceFile> Files { get; init; } = [];

    public IEnumerable<Prerequisite> Prerequisites { get; init; } = [];

    /// <param name="reports">The running operator's cluster reports. Empty if the operator does not respond.</param>
    public static FolderManifests ReadFromFolder(
        LocalFolder folder,
        OperatorConfiguration configuration,
        IReadOnlyCollection<ClusterReportDto> reports
    )
    {
        var kinds = configuration
            .Repositories.SelectMany(repository => configuration.GetKinds(repository))
            .Union(configuration.Kinds)
            .ToImmutableArray();
        var location = FindLocation(folder, configuration, kinds, reports);
        var (trackedFiles, pathWarnings) = SplitByTrackedPath(folder.Read(configuration, location), location, kinds);
        var desiredState = trackedFiles.Validate(kinds, configuration, location).State;
        var manifestRevision = new ManifestRevision(folder.Path, "the working folder")
        {
            Approvals = desiredState.Approvals,
            IsDraft = true,
        };
        var manifests = desiredState.Manifests.Select(manifest => AttachSource(manifest, manifestRevision, location)).ToImmutableArray();
        var disabledKindWarnings = IgnoredManifests.ListDisabledKindWarnings(trackedFiles.Files, configuration.Modules);
        ImmutableArray<Finding> findings = [.. desiredState.Findings, .. pathWarnings, .. disabledKindWarnings];
        var revision = new RevisionInput(desiredState.Manifests, desiredState.Findings)
        {
            ManagedPaths = GetManagedPathsByCluster(location, reports),
        };
        return new(manifests, findings, revision)
        {
            Location = location,
            Files = trackedFiles.Files,
            Prerequisites = trackedFiles.Prerequisites,
        };
    }

    private static SourcedManifest AttachSource(ClusterManifest manifest, ManifestRevision manifestRevision, FolderLocation? location)
    {
        var repository = location?.FindRepository(manifest.Entry.Path);
        return new(manifest, manifestRevision with { Mode = repository?.Mode ?? manifestRevision.Mode });
    }

    /// <summary>Filters out the files that the operator would not read, and returns a warning for each manifest in those files.</summary>
    /// <param name="location">The folder's location in the repository. If the location is unknown (null), no file is filtered out.</param>
    public static TrackedManifests SplitByTrackedPath(
        LocalManifests manifests,
        FolderLocation? location,
        ImmutableArray<ManifestKind> kinds
    )
    {
        if (location is null || manifests.Files.All(file => location.IsTracked(file.EntryPath)))
        {
            return new(manifests, UntrackedWarnings: []);
        }

        var trackedFiles = manifests.Files.Where(file => location.IsTracked(file.EntryPath));
        var untrackedFiles = manifests.Files.Where(file => !location.IsTracked(file.EntryPath));
        var warnings = IgnoredManifests.ListOutsidePathWarnings([.. untrackedFiles], kinds, location);
        return new(manifests with { Files = [.. trackedFiles] }, [.. warnings]);
    }

    private static FolderLocation? FindLocation(
        LocalFolder folder,
        OperatorConfiguration configuration,
        ImmutableArray<ManifestKind> kinds,
        IReadOnlyCollection<ClusterReportDto> reports
    )
    {
        var manifests = folder.Read(configuration, location: null).ParseDesiredState(new(kinds)).Manifests;
        if (FolderLocation.Find(folder.Path, configuration.Repositories, manifests, reports) is { } location)
        {
            return location;
        }

        var hasPlainRepository = configuration.Repositories.Any(repository => repository.Render == RenderMode.Plain);
        if (!hasPlainRepository)
        {
            return null;
        }

        // Retry without Kustomize. A Kustomize build can rename clusters, so the built names may not match running clusters that were
        // created from plain files.
        var plainFolder = new LocalFolder(folder.Path, configuration.Modules, RenderMode.Plain);
        var plainManifests = plainFolder.Read().ParseDesiredState(new(kinds)).Manifests;
        return FolderLocation.Find(folder.Path, configuration.Repositories, plainManifests, reports);
    }

    private static Dictionary<ClusterKey, string?> GetManagedPathsByCluster(FolderLocation? location, IEnumerable<ClusterReportDto> reports)
    {
        if (location is null)
        {
            return [];
        }

        var pathsByCluster = new Dictionary<ClusterKey, string?>();
        var managedReports = reports.Where(report => report.Revision is not null && report.Phase != nameof(ClusterPhase.Orphaned));
        foreach (var report in managedReports)
        {
            if (location.Contains(report) && ClusterKey.TryParse(report.Cluster, out var key))
            {
                pathsByCluster[key] = report.Path;
            }
        }

        return pathsByCluster;
    }
}

/// <param name="UntrackedWarnings">A warning for each manifest outside the folders that the operator reads.</param>
internal sealed record TrackedManifests(LocalManifests Manifests, ImmutableArray<Finding> UntrackedWarnings);
