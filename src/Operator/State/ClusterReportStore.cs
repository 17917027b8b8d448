using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// Stores the report of each cluster, grouped by the repository that defines the cluster. An orphaned cluster is stored under the
/// repository from which it was created. The status branch, web UI and other outputs read reports from this store. Each returned report
/// includes the errors and warnings for the cluster's manifest. This class is thread-safe.
/// </summary>
internal sealed class ClusterReportStore
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ClusterKey, string> _owners = [];
    private readonly Dictionary<string, SortedDictionary<ClusterKey, ClusterReport>> _reports = [];

    private readonly Dictionary<string, (ImmutableArray<Finding> All, ILookup<ClusterKey, string> Texts)> _findings = [];
    private readonly Dictionary<string, ILookup<ClusterKey?, Finding>> _findingDetails = [];

    /// <summary>The clusters that have received a new desired state and have not been reconciled against it yet.</summary>
    private readonly HashSet<ClusterKey> _pending = [];

    /// <summary>The repositories for which the operator has the complete list of defined clusters.</summary>
    private readonly HashSet<string> _fullyListed = [];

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
                    .. _reports
                        .SelectMany(reports => reports.Value.Values.Select(report => WithFindings(reports.Key, report)))
                        .OrderBy(report => report.Cluster),
                ];
            }
        }
    }

    /// <summary>Returns the sorted reports of a repository's clusters, including its orphaned clusters.</summary>
    public ImmutableArray<ClusterReport> ListByRepository(string repository)
    {
        lock (_lock)
        {
            return _reports.TryGetValue(repository, out var reports)
                ? [.. reports.Values.Select(report => WithFindings(repository, report))]
                : [];
        }
    }

    /// <summary>Returns the repository's managed clusters that do not have a report yet.</summary>
    public HashSet<ClusterKey> ListUnobserved(string repository)
    {
        lock (_lock)
        {
            var reports = _reports.GetValueOrDefault(repository);
            return
            [
                .. _owners.Where(entry => entry.Value == repository && reports?.ContainsKey(entry.Key) != true).Select(entry => entry.Key),
            ];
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
            return
            [
                .. ListByRepository(repository).Select(report => CreateEntry(report.Cluster, report)),
                .. ListUnobserved(repository).Select(cluster => CreateEntry(cluster, null)),
            ];
        }

        (ClusterKey, ClusterReport?, bool) CreateEntry(ClusterKey cluster, ClusterReport? report) =>
            (cluster, report, _pending.Contains(cluster));
    }

    /// <summary>Returns a cluster's report, or null if the repository has no report for the cluster.</summary>
    public ClusterReport? Find(string repository, ClusterKey cluster)
    {
        lock (_lock)
        {
            return _reports.TryGetValue(repository, out var reports) && reports.TryGetValue(cluster, out var report)
                ? WithFindings(repository, report)
                : null;
        }
    }

    /// <summary>Returns a cluster's report and repository, or null if no repository has a report for the cluster.</summary>
    public (string Repository, ClusterReport Report)? Find(ClusterKey cluster)
    {
        lock (_lock)
        {
            var repositories = _owners.TryGetValue(cluster, out var owner)
                ? [owner]
                : _reports.Keys.Order(StringComparer.Ordinal).ToArray();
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
            return _owners.GetValueOrDefault(cluster);
        }
    }

    public bool IsFullyListed(string repository)
    {
        lock (_lock)
        {
            return _fullyListed.Contains(repository);
        }
    }

    /// <summary>Marks a cluster as managed by a repository. If the cluster was orphaned, its old report is removed.</summary>
    public void MarkManaged(string repository, ClusterKey cluster)
    {
        List<string> previousRepositories;
        lock (_lock)
        {
            _owners[cluster] = repository;
            previousRepositories = [.. _reports.Where(entry => entry.Value.ContainsKey(cluster)).Select(entry => entry.Key)];
            previousRepositories.ForEach(name => _reports[name].Remove(cluster));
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
            _pending.Add(cluster);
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
            return _pending.Contains(cluster);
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
            var wasPending = isCurrent && _pending.Remove(report.Cluster);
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
            var before = _findings.GetValueOrDefault(repository);
            if (before.Texts is not null && before.All == findings)
            {
                return;
            }

            var texts = findings
                .Where(finding => finding.Subject is not null)
                .ToLookup(finding => finding.Subject!.Value, finding => $"{finding}");
            _findings[repository] = (findings, texts);
            _findingDetails[repository] = findings.ToLookup(finding => finding.Subject);
            changedClusters =
            [
                .. GetOrAddReports(repository).Keys.Where(cluster => !texts[cluster].SequenceEqual(before.Texts?[cluster] ?? [])),
            ];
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
    /// <param name="released">The clusters that are no longer managed.</param>
    /// <param name="orphans">The running clusters that were created from the repository but no longer have a manifest.</param>
    public void MarkFullyListed(string repository, IReadOnlyCollection<ClusterKey> released, IReadOnlyCollection<ClusterKey> orphans)
    {
        List<ClusterKey> changedClusters = [];
        lock (_lock)
        {
            _fullyListed.Add(repository);
            foreach (var cluster in released)
            {
                _owners.Remove(cluster);
                _pending.Remove(cluster);
            }

            var reports = GetOrAddReports(repository);
            var deletedClusters = reports.Keys.Where(cluster => !_owners.ContainsKey(cluster) && !orphans.Contains(cluster)).ToList();
            foreach (var deletedCluster in deletedClusters)
            {
                reports.Remove(deletedCluster);
                changedClusters.Add(deletedCluster);
            }

            foreach (var orphan in orphans.Where(cluster => !_owners.ContainsKey(cluster)))
            {
                if (reports.GetValueOrDefault(orphan) is not { Phase: ClusterPhase.Orphaned })
                {
                    reports[orphan] = ClusterReport.CreateOrphaned(orphan);
                    changedClusters.Add(orphan);
                }
            }
        }

        foreach (var cluster in changedClusters)
        {
            Changed?.Invoke(new(repository, cluster));
        }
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
                return
                [
                    .. _reports.SelectMany(reports =>
                        reports.Value.Values.Where(IsOrphan).Select(report => new Orphan(reports.Key, report.Cluster))
                    ),
                ];
            }
        }
    }

    /// <summary>Updates the certificates in an orphaned cluster's report. Has no effect if the cluster is no longer orphaned.</summary>
    public void UpdateOrphanCertificates(Orphan orphan, ImmutableArray<CertificateReport> certificates)
    {
        lock (_lock)
        {
            var reports = GetOrAddReports(orphan.Repository);
            var before = reports.GetValueOrDefault(orphan.Cluster);
            if (before is null || !IsOrphan(before) || before.Certificates.SequenceEqual(certificates))
            {
                return;
            }

            reports[orphan.Cluster] =
                before.Phase == ClusterPhase.Orphaned
                    ? ClusterReport.CreateOrphaned(orphan.Cluster, certificates)
                    : before with
                    {
                        Certificates = certificates,
                    };
        }

        Changed?.Invoke(new(orphan.Repository, orphan.Cluster));
    }

    private bool IsOrphan(ClusterReport report) =>
        !_owners.ContainsKey(report.Cluster)
        && (report.Phase == ClusterPhase.Orphaned || report.Blocker?.Kind == ReconcileBlockers.ManifestUnread);

    private ClusterReport WithFindings(string repository, ClusterReport report) =>
        _findings.TryGetValue(repository, out var findings) && findings.Texts.Contains(report.Cluster)
            ? report with
            {
                Findings = [.. findings.Texts[report.Cluster], .. report.Findings],
                FindingDetails = [.. _findingDetails[repository][report.Cluster], .. report.FindingDetails],
            }
            : report;

    private SortedDictionary<ClusterKey, ClusterReport> GetOrAddReports(string repository) =>
        _reports.TryGetValue(repository, out var reports) ? reports : _reports[repository] = [];
}
