using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Status.History;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// Runs a separate reconcile loop for each managed cluster, so that a stuck or failing cluster does not delay other clusters. The reports
/// from these loops are stored in the operator's state.
/// </summary>
/// <param name="shard">This operator's shard. The supervisor ignores the clusters of other shards.</param>
/// <param name="notify">Receives an event when the operator stops managing a cluster that is still running.</param>
internal sealed class ClusterSupervisor(
    IEnumerable<IClusterDomain> domains,
    RepositoryScopes scopes,
    ClusterReportStore reports,
    Shard shard,
    Action<ClusterEvent> notify
) : IAsyncDisposable
{
    private readonly Dictionary<string, IClusterDomain> _domains = domains.ToDictionary(domain => domain.Domain);
    private readonly Dictionary<ClusterKey, ManagedCluster> _clusters = [];
    private readonly Lock _lock = new();
    private bool _isDisposed;

    /// <summary>The applied clusters whose objects permit a repository to take them over. Their loops run until one does.</summary>
    public ImmutableHashSet<ClusterKey> OfferedToGit { get; set; } = [];

    public ClusterOwners Owners
    {
        get
        {
            var origins = _domains.Values.SelectMany(domain => domain.KnownOrigins).ToDictionary();
            lock (_lock)
            {
                return new(
                    scopes,
                    _clusters.ToDictionary(entry => entry.Key, entry => entry.Value.Repository),
                    origins,
                    reports,
                    OfferedToGit,
                    IsRunning
                );
            }
        }
    }

    /// <param name="origin">
    /// The repository URL and file path to record on the cluster's objects. Null if the recorded values are already correct.
    /// </param>
    /// <returns>False if another repository already manages the cluster.</returns>
    public bool AssignManifestUnlessOwnedElsewhere(
        string repository,
        ClusterManifest manifest,
        ManifestRevision manifestRevision,
        ClusterOrigin? origin = null
    )
    {
        lock (_lock)
        {
            if (_isDisposed || !shard.Contains(manifest.Key))
            {
                return true;
            }

            var managedCluster = GetOrStartLoop(manifest.Key, repository);
            if (managedCluster is null)
            {
                return false;
            }

            if (origin is not null && origin != managedCluster.Origin)
            {
                managedCluster.Origin = origin;
                managedCluster.StartBackgroundTask(token => _domains[manifest.Key.Domain].TakeOverAsync(manifest.Key, origin, token));
            }

            var hasChanged = managedCluster.Control.SetDesired(manifest, manifestRevision);
            if (hasChanged)
            {
                reports.MarkReportPending(manifest.Key);
            }

            managedCluster.LastManifest = manifest;
            managedCluster.HasDesiredState = true;
            return true;
        }
    }

    /// <summary>
    /// Returns the managed clusters of a repository, each with the path of its manifest file. The path is null if the operator has not
    /// accepted a manifest for the cluster yet.
    /// </summary>
    public IReadOnlyDictionary<ClusterKey, string?> ListManifestPaths(string repository)
    {
        lock (_lock)
        {
            return _clusters
                .Values.Where(cluster => cluster.Repository == repository)
                .ToDictionary(cluster => cluster.Key, cluster => cluster.LastManifest?.Location.Path);
        }
    }

    /// <summary>
    /// Returns the Kustomize, Flux or Argo CD source that included the cluster's last manifest. Returns null if the manifest is a plain
    /// file, or if this process has not read the manifest yet.
    /// </summary>
    public ManifestOrigin? FindManifestOrigin(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _clusters.GetValueOrDefault(cluster)?.LastManifest?.Origin;
        }
    }

    /// <summary>
    /// Returns the running clusters in this shard that were created from the given repository. The result includes clusters whose manifests
    /// have been removed.
    /// </summary>
    public IEnumerable<KeyValuePair<ClusterKey, ClusterOrigin>> ListRunningClusters(string repository) =>
        ListRunningInAllShards(repository).Where(runningCluster => shard.Contains(runningCluster.Key));

    public IEnumerable<KeyValuePair<ClusterKey, ClusterOrigin>> ListRunningInAllShards(string repository) =>
        _domains
            .Values.SelectMany(domain => domain.ManagedClusters)
            .Where(runningCluster => scopes.FindOwningScope(runningCluster.Value, runningCluster.Key)?.Name == repository);

    /// <summary>Returns true if this process has found that the repository no longer defines the running cluster.</summary>
    public bool IsOrphaned(string repository, ClusterKey cluster) => reports.Find(repository, cluster) is { Phase: ClusterPhase.Orphaned };

    private bool IsRunning(ClusterKey cluster) => _domains[cluster.Domain].ManagedClusters.ContainsKey(cluster);

    /// <summary>Returns false if neither Kubernetes nor a report shows that the cluster has ever been created.</summary>
    public bool MayHaveExisted(ClusterKey cluster) =>
        _domains.GetValueOrDefault(cluster.Domain) is not { StaleView: null } domain
        || domain is UnreadDomain
        || domain.KnownOrigins.ContainsKey(cluster)
        || reports.Find(cluster)?.Report.Uid is not null;

    public bool BelongsToAnotherShard(ClusterKey cluster) => !shard.Contains(cluster);

    /// <summary>Returns the last manifest that a cluster received from this process, or null if it has received none.</summary>
    public ClusterManifest? FindLastManifest(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _clusters.GetValueOrDefault(cluster)?.LastManifest;
        }
    }

    public bool WouldChangeCluster(ClusterManifest manifest)
    {
        lock (_lock)
        {
            if (_clusters.TryGetValue(manifest.Key, out var managedCluster) && managedCluster.LastManifest is { } lastManifest)
            {
                return manifest.DiffersFrom(lastManifest);
            }
        }

        try
        {
            return _domains[manifest.Key.Domain].DiffersFromAcceptedSpec(manifest);
        }
        catch (Exception error) when (StoredJson.IsContentError(error))
        {
            // The cluster's loop reports its damaged record, which must not fail the poll of the whole repository.
            return true;
        }
    }

    /// <summary>
    /// Keeps a cluster at its last accepted spec because the cluster's manifest in Git cannot be used. The call has no effect for a
    /// monitor, rule or other selected resource. Errors in those resources are reported on the clusters that select them.
    /// </summary>
    /// <param name="manifestRevision">The manifest's repository and commit, and the reason why the manifest cannot be used.</param>
    public void KeepAcceptedManifest(ClusterKey cluster, string repository, ManifestRevision manifestRevision)
    {
        lock (_lock)
        {
            var canManage = !_isDisposed && shard.Contains(cluster) && _domains.ContainsKey(cluster.Domain);
            var managedCluster = canManage ? GetOrStartLoop(cluster, repository) : null;
            if (managedCluster is null)
            {
                return;
            }

            try
            {
                managedCluster.HasDesiredState = managedCluster.Control.TryKeepAcceptedManifest(manifestRevision);
            }
            catch (Exception error) when (StoredJson.IsContentError(error))
            {
                var reason = $"{manifestRevision.HoldReason?.Reason}, and the last accepted spec is damaged: {error.Message}";
                var blocker = new Blocker(ReconcileBlockers.ManifestUnread, reason, "Provide a valid manifest");
                reports.StoreReport(repository, ClusterReport.CreateUnobserved(cluster, revision: null).WithBlocker(blocker));
                return;
            }

            if (managedCluster.HasDesiredState && !managedCluster.Control.IsCurrent)
            {
                // The cluster's current report does not mention the unusable manifest yet.
                reports.MarkReportPending(cluster);
            }
        }
    }

    /// <summary>
    /// Keeps reconciling a repository's running clusters if every attempt to read the repository has failed after an operator restart. Each
    /// cluster uses its last accepted spec. Clusters that were suspended or orphaned before the restart are not reconciled.
    /// </summary>
    /// <param name="inactiveClusters">
    /// The clusters that were suspended or orphaned. If this set is unknown (null), the operator does not reconcile any of the repository's
    /// clusters.
    /// </param>
    /// <param name="manifestRevision">The repository's URL and settings, which apply to all of its clusters.</param>
    public void KeepAcceptedWhileUnreadable(
        string repository,
        IReadOnlySet<ClusterKey>? inactiveClusters,
        ManifestRevision manifestRevision
    )
    {
        // The repository's error can quote any manifest, which a viewer of this cluster may not be allowed to read.
        var reason = $"the operator has not been able to read repository '{repository}' since startup. Its status shows the error";
        var acceptedBlocker = new Blocker(
            ReconcileBlockers.ManifestUnread,
            reason,
            "Fix the repository's error. Until then, the operator uses the cluster's last accepted manifest"
        );
        var inactiveBlocker = new Blocker(
            ReconcileBlockers.ManifestUnread,
            reason,
            "Fix the repository's error. Until then, the operator only renews the cluster's expiring certificates"
        );
        foreach (var cluster in ListRunningClusters(repository).Select(runningCluster => runningCluster.Key).ToList())
        {
            var isKnownToBeActive = inactiveClusters is not null && !inactiveClusters.Contains(cluster);
            if (isKnownToBeActive)
            {
                KeepAcceptedManifest(cluster, repository, manifestRevision with { HoldReason = acceptedBlocker });
            }
            else
            {
                ReportBlockerIfUnmanaged(repository, cluster, inactiveBlocker);
            }
        }
    }

    private void ReportBlockerIfUnmanaged(string repository, ClusterKey cluster, Blocker blocker)
    {
        lock (_lock)
        {
            if (!_clusters.ContainsKey(cluster))
            {
                var report = ClusterReport.CreateUnobserved(cluster, revision: null).WithBlocker(blocker);
                reports.StoreReport(repository, report with { Certificates = reports.Find(repository, cluster)?.Certificates ?? [] });
            }
        }
    }

    /// <summary>
    /// Returns the repository's running clusters that are suspended or no longer have a manifest. The operator does not reconcile these
    /// clusters.
    /// </summary>
    public ImmutableArray<ClusterKey> ListInactiveClusters(string repository)
    {
        lock (_lock)
        {
            return [.. ListRunningClusters(repository).Select(runningCluster => runningCluster.Key).Where(IsInactive).Order()];
        }
    }

    private bool IsInactive(ClusterKey cluster)
    {
        if (!_clusters.TryGetValue(cluster, out var managedCluster))
        {
            return true;
        }

        return managedCluster.LastManifest is { } lastManifest
            ? lastManifest.IsSuspended
            : managedCluster.Control.Report is null or { Phase: ClusterPhase.Suspended };
    }

    /// <summary>
    /// Stops managing the repository's clusters that are not in <paramref name="definedClusters"/>. Their reconcile loops stop, and their
    /// Kubernetes objects are left unchanged.
    /// </summary>
    public async Task ReleaseUndefinedClustersAsync(string repository, IReadOnlySet<ClusterKey> definedClusters)
    {
        List<ManagedCluster> releasedClusters;
        lock (_lock)
        {
            releasedClusters =
            [
                .. _clusters.Values.Where(cluster => cluster.Repository == repository && !definedClusters.Contains(cluster.Key)),
            ];
            foreach (var cluster in releasedClusters)
            {
                _clusters.Remove(cluster.Key);
            }

            UpdateOrphans(repository, releasedClusters);
        }

        await ManagedCluster.StopAsync(releasedClusters);
        RefreshOrphans(repository);
        NotifyOrphaned(repository, releasedClusters);
    }

    /// <summary>Stops the loops of the applied clusters that a repository may take over, so that it can start its own.</summary>
    public async Task ReleaseAppliedClustersAsync(IEnumerable<ClusterKey> clusters)
    {
        List<ManagedCluster> offeredClusters;
        lock (_lock)
        {
            var candidates = clusters.Select(_clusters.GetValueOrDefault).OfType<ManagedCluster>();
            offeredClusters = [.. candidates.Where(cluster => cluster.Repository == AppliedSource.Name)];
        }

        // The loops remain listed until they have stopped, so that no second loop starts for the same cluster.
        await ManagedCluster.StopAsync(offeredClusters);
        lock (_lock)
        {
            foreach (var cluster in offeredClusters.Where(cluster => _clusters.GetValueOrDefault(cluster.Key) == cluster))
            {
                _clusters.Remove(cluster.Key);
            }
        }
    }

    private void NotifyOrphaned(string repository, List<ManagedCluster> releasedClusters)
    {
        var runningClusters = ListRunningClusters(repository).Select(runningCluster => runningCluster.Key).ToHashSet();
        foreach (var orphan in releasedClusters.Select(cluster => cluster.Key).Where(runningClusters.Contains))
        {
            notify(
                new(
                    orphan,
                    ClusterEventKind.Orphaned,
                    nameof(ClusterPhase.Orphaned),
                    "the cluster's manifest was removed. The cluster keeps running but is no longer managed. "
                        + "To manage the cluster again, restore the manifest"
                )
            );
        }
    }

    /// <summary>
    /// Updates the repository's list of orphaned clusters. An orphaned cluster is still running but no longer has a manifest. The call has
    /// no effect until the operator knows the complete list of clusters that the repository defines.
    /// </summary>
    public void RefreshOrphans(string repository)
    {
        lock (_lock)
        {
            if (!_isDisposed && reports.IsFullyListed(repository))
            {
                UpdateOrphans(repository, releasedClusters: []);
            }
        }
    }

    /// <summary>
    /// Triggers an immediate reconcile pass, even if the cluster's loop is backing off after failures, and waits for that pass. Returns
    /// immediately if the cluster is unmanaged or has no desired state yet.
    /// </summary>
    public Task ReconcileNowAsync(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _clusters.GetValueOrDefault(cluster) is { HasDesiredState: true } managedCluster
                ? managedCluster.Control.ReconcileNowAsync()
                : Task.CompletedTask;
        }
    }

    /// <summary>
    /// True if no cluster is being changed and every cluster with a known desired state has been observed. A cluster is not idle if its
    /// last reconcile pass failed. The failure may have interrupted a change, and the pass will be retried.
    /// </summary>
    public bool IsIdle
    {
        get
        {
            lock (_lock)
            {
                return _clusters.Values.All(cluster => !cluster.HasDesiredState || IsIdleReport(cluster.Control.Report));
            }
        }
    }

    private static bool IsIdleReport(ClusterReport? report) =>
        report is { Phase: not ClusterPhase.Progressing } && report.Blocker?.Kind != ReconcileBlockers.PassFailed;

    /// <summary>
    /// Stops each reconcile loop after its current step. No new loop starts afterward, even if a repository poll is still in progress and
    /// delivers more manifests. The last reports are kept, because a replica's shutdown does not change the state of its clusters.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        List<ManagedCluster> clusters;
        lock (_lock)
        {
            _isDisposed = true;
            clusters = [.. _clusters.Values];
            _clusters.Clear();
        }

        await ManagedCluster.StopAsync(clusters);
    }

    private void UpdateOrphans(string repository, IEnumerable<ManagedCluster> releasedClusters)
    {
        var releasedKeys = releasedClusters.Select(cluster => cluster.Key);
        var orphanKeys = ListRunningClusters(repository)
            .Select(runningCluster => runningCluster.Key)
            .Where(cluster => !_clusters.ContainsKey(cluster));
        reports.MarkFullyListedAndUpdateOrphans(repository, [.. releasedKeys], [.. orphanKeys]);
    }

    private ManagedCluster? GetOrStartLoop(ClusterKey key, string repository)
    {
        if (_clusters.TryGetValue(key, out var existingCluster))
        {
            return existingCluster.Repository == repository ? existingCluster : null;
        }

        ManagedCluster? managedCluster = null;
        var control = _domains[key.Domain].CreateControl(key, () => StoreReportIfManaged(key, managedCluster));
        managedCluster = new(key, repository, control, scopes.FindServiceAccount(repository), new());
        _clusters[key] = managedCluster;
        reports.MarkManagedAndRemoveOldReports(repository, key);
        managedCluster.StartBackgroundTask(control.RunAsync);
        return managedCluster;
    }

    /// <summary>
    /// Stores a cluster's report only if the cluster is still managed. Without this check, a reconcile loop that is shutting down could
    /// store a report after the operator has stopped managing the cluster.
    /// </summary>
    private void StoreReportIfManaged(ClusterKey key, ManagedCluster? managedCluster)
    {
        lock (_lock)
        {
            if (
                managedCluster is not null
                && _clusters.GetValueOrDefault(key) == managedCluster
                && managedCluster.Control.Report is { } report
            )
            {
                reports.StoreReport(managedCluster.Repository, report, managedCluster.Control.IsCurrent);
            }
        }
    }
}
