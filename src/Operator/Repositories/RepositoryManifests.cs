using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.Repositories.Evaluation;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Status;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Repositories;

internal sealed record RevisionManifests(ImmutableArray<SourcedManifest> Manifests, ImmutableArray<Finding> Findings)
{
    /// <summary>The revision that was read, or null if the caller does not need it.</summary>
    public string? Revision { get; init; }

    /// <summary>The objects for other tools in the revision. Empty unless the revision was read for a plan.</summary>
    public IEnumerable<Prerequisite> Prerequisites { get; init; } = [];

    /// <param name="runningClusters">The existing clusters of the repository.</param>
    public RevisionInput CreateInput(IEnumerable<KeyValuePair<ClusterKey, ClusterOrigin>> runningClusters) =>
        new([.. Manifests.Select(manifest => manifest.Manifest)], Findings)
        {
            EntryPaths = runningClusters.ToDictionary(cluster => cluster.Key, cluster => cluster.Value.Path),
        };
}

/// <summary>
/// Reads the manifests of one repository. The result also contains the last commit that changed each manifest, and each cluster's status
/// from the status branch.
/// </summary>
/// <param name="readStatuses">Reads the recorded statuses from the status branch. Throws <see cref="IOException"/> on failure.</param>
internal sealed class RepositoryManifests(
    GitMirror mirror,
    ManifestReader reader,
    DriftMode mode,
    ReviewedPlans reviewedPlans,
    MaintenanceWindows windows,
    Func<CancellationToken, Task<RecordedClusterStatuses>> readStatuses
)
{
    private RecordedClusterStatuses _statuses = RecordedClusterStatuses.None;

    /// <summary>
    /// The error from the last attempt to read the status branch, or null if the attempt succeeded. The operator creates no new clusters
    /// while the status branch is unreadable.
    /// </summary>
    public string? StatusReadError { get; private set; }

    /// <summary>
    /// True if the status branch may contain statuses that this process has not read yet. If the branch's newest commit is unreadable, the
    /// branch counts as empty.
    /// </summary>
    public bool AwaitsStatuses { get; private set; } = true;

    /// <summary>The repository URL and settings that clusters use while the operator cannot read any revision of the repository.</summary>
    public ManifestRevision FallbackSource => new(mirror.Options.Url, "", mode) { Policy = reader.Policy };

    public PlanInput<RecordedClusterStatuses> Statuses =>
        new(_statuses, AwaitsStatuses || StatusReadError is not null ? "the status branch has not been read successfully" : null);

    public async Task ReadStatusesAsync(CancellationToken cancellationToken)
    {
        try
        {
            _statuses = await readStatuses(cancellationToken);
            StatusReadError = null;
            AwaitsStatuses = false;
        }
        catch (IOException exception)
        {
            StatusReadError = exception.Message;
            if (exception is UnreadableTipException)
            {
                AwaitsStatuses = false;
            }
        }
    }

    public RevisionManifests ParseManifests(string revision, RevisionFiles.Read files, IReadingMeter? meter = null)
    {
        var desiredState = reader.Read(files.Files, files.Refused, files.Skipped, meter);
        var manifestFiles = desiredState.Manifests.Concat(desiredState.Resources).Select(manifest => manifest.Files);
        var invalidFiles = ListInvalidResourceFiles(files, desiredState);
        var commitsByFiles = mirror.FindLastChanges(revision, manifestFiles.Concat(invalidFiles));
        var commitsByResourcePath = desiredState
            .Resources.Select(resource => resource.Files)
            .Concat(invalidFiles)
            .Where(commitsByFiles.ContainsKey)
            .DistinctBy(resourceFiles => resourceFiles.Path)
            .ToDictionary(resourceFiles => resourceFiles.Path, resourceFiles => commitsByFiles[resourceFiles]);

        List<SourcedManifest> manifests = [];
        foreach (var manifest in desiredState.Manifests)
        {
            var commit = commitsByFiles.GetValueOrDefault(manifest.Files, revision);
            var invalidPaths = ChangeSet.IsServer(manifest.Key) ? invalidFiles.Select(file => file.Path) : [];
            var resourcePaths = manifest.ResourceFiles.Union(invalidPaths).Where(commitsByResourcePath.ContainsKey);
            var manifestRevision = CreateManifestRevision(manifest.Key, commit, desiredState.Approvals) with
            {
                ReviewedPlan = reviewedPlans.Find(manifest),
                Note = windows.FindDenial(manifest.Key)?.Reason,
                ResourceCommits = resourcePaths.ToImmutableDictionary(path => path, path => commitsByResourcePath[path]),
            };
            manifests.Add(new(manifest, manifestRevision));
        }

        return new([.. manifests], files.Findings.AddRange(desiredState.Findings));
    }

    /// <summary>Lists the files that may contain an invalid monitor or rule, so that a status can name the refused commit.</summary>
    private static List<ManifestFiles> ListInvalidResourceFiles(RevisionFiles.Read files, DesiredState desiredState)
    {
        var paths = desiredState
            .Findings.Where(finding =>
                finding.IsOfUnknownManifest
                || (finding is { Severity: FindingSeverity.Error, Subject: { } key } && ReportedCluster.IsSelectedResource(key))
            )
            .Select(finding => finding.Location.Path)
            .ToHashSet();
        return
        [
            .. from file in files.Files where paths.Contains(file.Path) select new ManifestFiles(file.Path, file.Rendering?.Origin?.Inputs),
        ];
    }

    /// <param name="commit">The last commit that changed the manifest.</param>
    /// <param name="approvals">The digests from the approval annotations of all manifests in the revision.</param>
    public ManifestRevision CreateManifestRevision(ClusterKey cluster, string commit, ImmutableArray<string> approvals)
    {
        var statuses = _statuses;
        return new(mirror.Options.Url, commit, mode)
        {
            Policy = reader.Policy,
            RecordedStatus = statuses.FindIdentity(cluster),
            ReadStoredReport = () => statuses.FindReport(cluster),
            StatusReadError = StatusReadError,
            Approvals = approvals,
        };
    }

    public TruncatedFiles CreateTruncationCheck(string revision) => new(reader, path => mirror.ReadFileVersions(revision, path));

    /// <inheritdoc cref="ManifestReader.MayDefine"/>
    public bool MayDefine(ClusterKey cluster) => reader.MayDefine(cluster);

    /// <summary>Returns whether the status branch lists the cluster as managed rather than orphaned.</summary>
    public bool WasManaged(ClusterKey cluster) =>
        _statuses.Find(cluster) is not null || _statuses.FindReport(cluster) is { Phase: not ClusterPhase.Orphaned };

    /// <summary>The UID on the status branch is the only trace of a cluster whose namespace was deleted.</summary>
    public bool MayHaveRecordedUid(ClusterKey cluster) => Statuses.AbsenceReason is not null || _statuses.Find(cluster) is not null;

    public bool WasOrphaned(ClusterKey cluster) => _statuses.FindReport(cluster) is { Phase: ClusterPhase.Orphaned };

    /// <summary>Returns the files of a revision, or null if the revision is unusable.</summary>
    public ImmutableArray<SourceFile>? ReadFiles(string revision) => (mirror.ReadFiles(revision) as RevisionFiles.Read)?.Files;

    /// <summary>Returns the manifests of an earlier revision. The result is empty if the revision is missing or unreadable.</summary>
    public IReadOnlyDictionary<ClusterKey, SourcedManifest> ReadManifests(string revision, RenderMode? renderMode = null)
    {
        if (mirror.HasCommit(revision) && mirror.ReadFiles(revision, mode: renderMode) is RevisionFiles.Read files)
        {
            return ParseManifests(revision, files).Manifests.ToDictionary(manifest => manifest.Cluster);
        }

        return ImmutableDictionary<ClusterKey, SourcedManifest>.Empty;
    }
}
