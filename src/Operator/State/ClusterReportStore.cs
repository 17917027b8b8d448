using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// Stores the report of each cluster, grouped by the repository that defines the cluster. An orphaned cluster is stored under the
/// repository from which it was created. The status branch, web UI and other outputs read reports from this store. Each returned report
/// includes the errors and warnings for the cluster's manifest. This class is thread-safe.
/// </summary>
internal sealed class ClusterReportStore
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ClusterKey, string> _repositoriesByCluster = [];
    private readonly Dictionary<string, SortedDictionary<ClusterKey, ClusterReport>> _reportsByRepository = [];

    private readonly Dictionary<string, (ImmutableArray<Finding> All, ILookup<ClusterKey, string> Texts)> _findingsByRepository = [];
    private readonly Dictionary<string, ILookup<ClusterKey?, Finding>> _findingDetailsByRepository = [];

    /// <summary>The clusters that have received a new desired state and have not been reconciled against it yet.</summary>
    private readonly HashSet<ClusterKey> _pendingClusters = [];

    /// <summary>The repositories for which the operator has the complete list of defined clusters.</summary>
    private readonly HashSet<string> _fullyListedRepositories = [];

    /// <summary>
    /// Raised for each cluster whose report may have changed. Handlers run after the store is updated and may run on any thread.
    /// </summary>
    public event Action<ClusterChangeNotice>? Changed;

    /// <summary>All cluster reports, sorted by cluster.</summary>
    public ImmutableArray<ClusterReport> All
    {
        get
        {
            lock (_lock)
            {
                return
                [
                    .. _reportsByRepository.Keys.SelectMany(repository => ListByRepository(repository)).OrderBy(report => report.Cluster),
                ];
            }
        }
    }

    /// <summary>Returns the sorted reports of a repository's clusters, including its orphaned clusters.</summary>
    public ImmutableArray<ClusterReport> ListByRepository(string repository)
    {
        lock (_lock)
        {
            return _reportsByRepository.TryGetValue(repository, out var reports)
                ? [.. reports.Values.Select(report => WithFindings(repository, report))]
                : [];
        }
    }

    /// <summary>Returns the repository's managed clusters that do not have a report yet.</summary>
    public HashSet<ClusterKey> ListUnobservedClusters(string repository)
    {
        lock (_lock)
        {
            var reports = _reportsByRepository.GetValueOrDefault(repository) ?? [];
            HashSet<ClusterKey> unobservedClusters = [];
            foreach (var (cluster, owningRepository) in _repositoriesByCluster)
            {
                if (owningRepository == repository && !reports.ContainsKey(cluster))
                {
                    unobservedClusters.Add(cluster);
                }
            }

            return unobservedClusters;
        }
    }

    /// <summary>
    /// Returns all clusters of a repository in one atomic read. With separate reads, a reconcile pass could finish in between, and an
    /// outdated report would appear to be current. The report is null for a cluster that has not been observed yet.
    /// </summary>
    public ImmutableArray<(ClusterKey Cluster, ClusterReport? Report, bool IsPending)> TakeSnapshot(string repository)
    {
        lock (_lock)
        {
            var snapshot = ImmutableArray.CreateBuilder<(ClusterKey Cluster, ClusterReport? Report, bool IsPending)>();
            foreach (var report in ListByRepository(repository))
            {
                snapshot.Add((report.Cluster, report, IsPending: _pendingClusters.Contains(report.Cluster)));
            }

            foreach (var cluster in ListUnobservedClusters(repository))
            {
                snapshot.Add((cluster, Report: null, IsPending: _pendingClusters.Contains(cluster)));
            }

            return snapshot.ToImmutable();
        }
    }

    /// <summary>Returns a cluster's report, or null if the repository has no report for the cluster.</summary>
    public ClusterReport? Find(string repository, ClusterKey cluster)
    {
        lock (_lock)
        {
            return _reportsByRepository.TryGetValue(repository, out var reports) && reports.TryGetValue(cluster, out var report)
                ? WithFindings(repository, report)
                : null;
        }
    }

    /// <summary>Returns a cluster's report and repository, or null if no repository has a report for the cluster.</summary>
    public (string Repository, ClusterReport Report)? Find(ClusterKey cluster)
    {
        lock (_lock)
        {
            var repositories = _repositoriesByCluster.TryGetValue(cluster, out var owningRepository)
                ? [owningRepository]
                : _reportsByRepository.Keys.Order(StringComparer.Ordinal).ToArray();
            foreach (var repository in repositories)
            {
                if (Find(repository, cluster) is { } report)
                {
                    return (repository, report);
                }
            }

            return null;
        }
    }

    /// <summary>Returns the name of the repository that manages the cluster, or null if the cluster is unmanaged.</summary>
    public string? FindRepository(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _repositoriesByCluster.GetValueOrDefault(cluster);
        }
    }

    public bool IsFullyListed(string repository)
    {
        lock (_lock)
        {
            return _fullyListedRepositories.Contains(repository);
        }
    }

    /// <summary>Marks a cluster as managed by a repository. If the cluster was orphaned, its old report is removed.</summary>
    public void MarkManagedAndRemoveOldReports(string repository, ClusterKey cluster)
    {
        List<string> previousRepositories;
        lock (_lock)
        {
            _repositoriesByCluster[cluster] = repository;
            previousRepositories = [.. _reportsByRepository.Keys.Where(name => _reportsByRepository[name].ContainsKey(cluster))];
            previousRepositories.ForEach(name => _reportsByRepository[name].Remove(cluster));
        }

        foreach (var previousRepository in previousRepositories)
        {
            Changed?.Invoke(new(previousRepository, cluster));
        }
    }

    public void MarkReportPending(ClusterKey cluster)
    {
        lock (_lock)
        {
            _pendingClusters.Add(cluster);
        }
    }

    /// <summary>
    /// Returns true if the cluster has received a new desired state and has not been reconciled yet. The cluster's report may then describe
    /// an older commit.
    /// </summary>
    public bool IsPending(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _pendingClusters.Contains(cluster);
        }
    }

    /// <summary>Stores the report of a managed cluster. An unchanged report does not raise <c>Changed</c>.</summary>
    /// <param name="isCurrent">Whether the report is based on the current desired state.</param>
    public void StoreReport(string repository, ClusterReport report, bool isCurrent = true)
    {
        bool hasChanged;
        lock (_lock)
        {
            var reports = GetOrAddReports(repository);
            var wasPending = false;
            if (isCurrent)
            {
                wasPending = _pendingClusters.Remove(report.Cluster);
            }

            hasChanged = wasPending || !report.EqualsIgnoringFigures(reports.GetValueOrDefault(report.Cluster));
            reports[report.Cluster] = report;
        }

        if (hasChanged)
        {
            Changed?.Invoke(new(repository, report.Cluster));
        }
    }

    public void SetFindings(string repository, ImmutableArray<Finding> findings)
    {
        List<ClusterKey> changedClusters;
        lock (_lock)
        {
            var hasPreviousFindings = _findingsByRepository.TryGetValue(repository, out var previousFindings);
            if (hasPreviousFindings && previousFindings.All == findings)
            {
                return;
            }

            var previousTextsByCluster = hasPreviousFindings ? previousFindings.Texts : null;

            var textsByCluster = findings
                .Where(finding => finding.Subject is not null)
                .ToLookup(finding => finding.Subject!.Value, finding => $"{finding}");
            _findingsByRepository[repository] = (findings, textsByCluster);
            _findingDetailsByRepository[repository] = findings.ToLookup(finding => finding.Subject);

            bool HaveTextsChanged(ClusterKey cluster) => !textsByCluster[cluster].SequenceEqual(previousTextsByCluster?[cluster] ?? []);
            changedClusters = [.. GetOrAddReports(repository).Keys.Where(HaveTextsChanged)];
        }

        foreach (var cluster in changedClusters)
        {
            Changed?.Invoke(new(repository, cluster));
        }
    }

    /// <summary>
    /// Records that the operator knows every cluster that the repository defines. In the same atomic update, running clusters that are no
    /// longer managed are marked as orphaned. Readers therefore never see a cluster that is neither managed nor orphaned.
    /// </summary>
    /// <param name="releasedClusters">The clusters that are no longer managed.</param>
    /// <param name="orphans">The running clusters that were created from the repository but no longer have a manifest.</param>
    public void MarkFullyListedAndUpdateOrphans(
        string repository,
        IReadOnlyCollection<ClusterKey> releasedClusters,
        IReadOnlyCollection<ClusterKey> orphans
    )
    {
        List<ClusterKey> changedClusters = [];
        lock (_lock)
        {
            _fullyListedRepositories.Add(repository);
            foreach (var cluster in releasedClusters)
            {
                _repositoriesByCluster.Remove(cluster);
                _pendingClusters.Remove(cluster);
            }

            var reports = GetOrAddReports(repository);
            changedClusters.AddRange(RemoveReportsOfDeletedClusters(reports, orphans));
            changedClusters.AddRange(AddReportsOfNewOrphans(reports, orphans));
        }

        foreach (var cluster in changedClusters)
        {
            Changed?.Invoke(new(repository, cluster));
        }
    }

    private List<ClusterKey> RemoveReportsOfDeletedClusters(
        SortedDictionary<ClusterKey, ClusterReport> reports,
        IReadOnlyCollection<ClusterKey> orphans
    )
    {
        var deletedClusters = reports
            .Keys.Where(cluster => !_repositoriesByCluster.ContainsKey(cluster) && !orphans.Contains(cluster))
            .ToList();
        foreach (var deletedCluster in deletedClusters)
        {
            reports.Remove(deletedCluster);
        }

        return deletedClusters;
    }

    private List<ClusterKey> AddReportsOfNewOrphans(
        SortedDictionary<ClusterKey, ClusterReport> reports,
        IReadOnlyCollection<ClusterKey> orphans
    )
    {
        List<ClusterKey> newOrphans = [];
        foreach (var orphan in orphans.Where(cluster => !_repositoriesByCluster.ContainsKey(cluster)))
        {
            if (reports.GetValueOrDefault(orphan) is not { Phase: ClusterPhase.Orphaned })
            {
                reports[orphan] = ClusterReport.CreateOrphaned(orphan);
                newOrphans.Add(orphan);
            }
        }

        return newOrphans;
    }

    /// <summary>
    /// The running clusters that have no reconcile loop. Usually, the cluster's manifest was removed from Git. The list also contains
    /// clusters that were excluded from reconciliation before their repository became unreadable.
    /// </summary>
    public ImmutableArray<Orphan> Orphans
    {
        get
        {
            lock (_lock)
            {
                var orphans = ImmutableArray.CreateBuilder<Orphan>();
                foreach (var (repository, reportsByCluster) in _reportsByRepository)
                {
                    orphans.AddRange(reportsByCluster.Values.Where(IsOrphan).Select(report => new Orphan(repository, report.Cluster)));
                }

                return orphans.ToImmutable();
            }
        }
    }

    /// <summary>Updates the certificates in an orphaned cluster's report. Has no effect if the cluster is no longer orphaned.</summary>
    public void UpdateOrphanCertificates(Orphan orphan, ImmutableArray<CertificateReport> certificates)
    {
        lock (_lock)
        {
            var reports = GetOrAddReports(orphan.Repository);
            var storedReport = reports.GetValueOrDefault(orphan.Cluster);
            if (storedReport is null || !IsOrphan(storedReport) || storedReport.Certificates.SequenceEqual(certificates))
            {
                return;
            }

            reports[orphan.Cluster] =
                storedReport.Phase == ClusterPhase.Orphaned
                    ? ClusterReport.CreateOrphaned(orphan.Cluster, certificates)
                    : storedReport with
                    {
                        Certificates = certificates,
                    };
        }

        Changed?.Invoke(new(orphan.Repository, orphan.Cluster));
    }

    private bool IsOrphan(ClusterReport report)
    {
        var isManaged = _repositoriesByCluster.ContainsKey(report.Cluster);
        var lacksManifest = report.Phase == ClusterPhase.Orphaned || report.Blocker?.Kind == ReconcileBlockers.ManifestUnread;
        return lacksManifest && !isManaged;
    }

    private ClusterReport WithFindings(string repository, ClusterReport report) =>
        _findingsByRepository.TryGetValue(repository, out var findings) && findings.Texts.Contains(report.Cluster)
            ? report with
            {
                Findings = [.. findings.Texts[report.Cluster], .. report.Findings],
                FindingDetails = [.. _findingDetailsByRepository[repository][report.Cluster], .. report.FindingDetails],
            }
            : report;

    private SortedDictionary<ClusterKey, ClusterReport> GetOrAddReports(string repository)
    {
        if (!_reportsByRepository.TryGetValue(repository, out var reports))
        {
            reports = [];
            _reportsByRepository[repository] = reports;
        }

        return reports;
    }
}
