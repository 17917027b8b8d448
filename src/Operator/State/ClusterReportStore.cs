using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// What is known of clusters, by the name of the repository that defines them, or that has made them and no longer does. Everything that
/// shows a cluster reads its report here, with what was found in its document. May be read and written from any thread.
/// </summary>
internal sealed class ClusterReportStore
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ClusterKey, string> _managed = [];
    private readonly Dictionary<string, SortedDictionary<ClusterKey, ClusterReport>> _reports = [];

    /// <summary>What was found in the documents of each repository, and the same as text for each cluster.</summary>
    private readonly Dictionary<string, (ImmutableArray<Finding> All, ILookup<ClusterKey, string> Texts)> _findings = [];

    /// <summary>Those of which something was desired since they were last looked at.</summary>
    private readonly HashSet<ClusterKey> _pending = [];

    /// <summary>Repositories that have said for certain which clusters they define.</summary>
    private readonly HashSet<string> _certain = [];

    /// <summary>Raised, from any thread and after the state has it, for each cluster of which something new may be known.</summary>
    public event Action<ClusterChangeNotice>? Changed;

    /// <summary>Every cluster of which something is known, in order.</summary>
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

    /// <summary>
    /// Returns the reports, in order, of the repository's clusters and of those that were made from it and that it no longer defines.
    /// </summary>
    public ImmutableArray<ClusterReport> ListByRepository(string repository)
    {
        lock (_lock)
        {
            return _reports.TryGetValue(repository, out var reports)
                ? [.. reports.Values.Select(report => WithFindings(repository, report))]
                : [];
        }
    }

    /// <summary>Those that the repository defines and that were never looked at.</summary>
    public HashSet<ClusterKey> NotLookedAt(string repository)
    {
        lock (_lock)
        {
            var reports = _reports.GetValueOrDefault(repository);
            return
            [
                .. _managed
                    .Where(managed => managed.Value == repository && reports?.ContainsKey(managed.Key) != true)
                    .Select(managed => managed.Key),
            ];
        }
    }

    /// <summary>Null where the repository has no such cluster, or nothing is known of it yet.</summary>
    public ClusterReport? Find(string repository, ClusterKey cluster)
    {
        lock (_lock)
        {
            return _reports.TryGetValue(repository, out var reports) && reports.TryGetValue(cluster, out var report)
                ? WithFindings(repository, report)
                : null;
        }
    }

    /// <summary>The report of a cluster, whichever repository it is of; null where nothing is known of it.</summary>
    public (string Repository, ClusterReport Report)? Find(ClusterKey cluster)
    {
        lock (_lock)
        {
            var known = _managed.TryGetValue(cluster, out var managed) ? [managed] : _reports.Keys.Order(StringComparer.Ordinal).ToArray();
            foreach (var repository in known)
            {
                if (_reports.TryGetValue(repository, out var reports) && reports.TryGetValue(cluster, out var report))
                {
                    return (repository, WithFindings(repository, report));
                }
            }

            return null;
        }
    }

    /// <summary>Name of the repository by which the cluster is managed; null where it is not.</summary>
    public string? RepositoryOf(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _managed.GetValueOrDefault(cluster);
        }
    }

    /// <summary>The repository has said for certain which clusters it defines.</summary>
    public bool IsCertain(string repository)
    {
        lock (_lock)
        {
            return _certain.Contains(repository);
        }
    }

    /// <summary>The cluster is managed by what this repository says; what was said of it as an orphan is no longer true.</summary>
    public void Manage(string repository, ClusterKey cluster)
    {
        List<string> orphaned;
        lock (_lock)
        {
            _managed[cluster] = repository;
            orphaned = [.. _reports.Where(entry => entry.Value.Remove(cluster)).Select(entry => entry.Key)];
        }

        foreach (var before in orphaned)
        {
            Changed?.Invoke(new(before, cluster));
        }
    }

    /// <summary>What is desired of the cluster was said anew, and its report is of what was desired before.</summary>
    public void MarkReportPending(ClusterKey cluster)
    {
        lock (_lock)
        {
            _pending.Add(cluster);
        }
    }

    /// <summary>
    /// Whether the cluster was not looked at since something was desired of it, so that its report may be of an earlier commit.
    /// </summary>
    public bool IsPending(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _pending.Contains(cluster);
        }
    }

    /// <summary>What is true of a managed cluster now. Where that is what was true before, it is no news.</summary>
    /// <param name="isCurrent">It is of what is desired now.</param>
    public void Report(string repository, ClusterReport report, bool isCurrent = true)
    {
        bool isNews;
        lock (_lock)
        {
            var reports = ReportsOf(repository);
            isNews =
                (isCurrent && _pending.Remove(report.Cluster)) || !report.EqualsIgnoringFigures(reports.GetValueOrDefault(report.Cluster));
            reports[report.Cluster] = report;
        }

        if (isNews)
        {
            Changed?.Invoke(new(repository, report.Cluster));
        }
    }

    /// <summary>Replaces what was found in the documents of a repository.</summary>
    public void SetFindings(string repository, ImmutableArray<Finding> findings)
    {
        List<ClusterKey> changed;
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
            changed = [.. ReportsOf(repository).Keys.Where(cluster => !texts[cluster].SequenceEqual(before.Texts?[cluster] ?? []))];
        }

        foreach (var cluster in changed)
        {
            Changed?.Invoke(new(repository, cluster));
        }
    }

    /// <summary>
    /// The repository has said for certain which clusters it defines. What was released is an orphan at once where it is still there:
    /// nobody may ever read that it is neither.
    /// </summary>
    /// <param name="released">No longer managed.</param>
    /// <param name="orphans">Those that the repository has made and does not define.</param>
    public void Settle(string repository, IReadOnlyCollection<ClusterKey> released, IReadOnlyCollection<ClusterKey> orphans)
    {
        List<ClusterKey> changed = [];
        lock (_lock)
        {
            _certain.Add(repository);
            foreach (var cluster in released)
            {
                _managed.Remove(cluster);
                _pending.Remove(cluster);
            }

            var reports = ReportsOf(repository);
            foreach (var gone in reports.Keys.Where(cluster => !_managed.ContainsKey(cluster) && !orphans.Contains(cluster)).ToList())
            {
                reports.Remove(gone);
                changed.Add(gone);
            }

            foreach (var orphan in orphans.Where(cluster => !_managed.ContainsKey(cluster)))
            {
                if (reports.GetValueOrDefault(orphan) is not { Phase: ClusterPhase.Orphaned })
                {
                    reports[orphan] = ClusterReport.Orphan(orphan);
                    changed.Add(orphan);
                }
            }
        }

        foreach (var cluster in changed)
        {
            Changed?.Invoke(new(repository, cluster));
        }
    }

    /// <summary>
    /// The clusters that a repository has made and that no loop looks after: it does not define them any more, or had left them alone
    /// before it could not be read.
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

    /// <summary>An orphan's certificates were looked at. Ignored if the cluster is none any more.</summary>
    public void Renewed(Orphan orphan, ImmutableArray<CertificateReport> certificates)
    {
        lock (_lock)
        {
            var reports = ReportsOf(orphan.Repository);
            if (
                reports.GetValueOrDefault(orphan.Cluster) is not { } before
                || !IsOrphan(before)
                || before.Certificates.SequenceEqual(certificates)
            )
            {
                return;
            }

            reports[orphan.Cluster] =
                before.Phase == ClusterPhase.Orphaned
                    ? ClusterReport.Orphan(orphan.Cluster, certificates)
                    : before with
                    {
                        Certificates = certificates,
                    };
        }

        Changed?.Invoke(new(orphan.Repository, orphan.Cluster));
    }

    private bool IsOrphan(ClusterReport report) =>
        !_managed.ContainsKey(report.Cluster)
        && (report.Phase == ClusterPhase.Orphaned || report.Blocker?.Kind == ReconcileBlockers.DocumentUnread);

    private ClusterReport WithFindings(string repository, ClusterReport report) =>
        _findings.TryGetValue(repository, out var findings) && findings.Texts.Contains(report.Cluster)
            ? report with
            {
                Findings = [.. findings.Texts[report.Cluster], .. report.Findings],
            }
            : report;

    private SortedDictionary<ClusterKey, ClusterReport> ReportsOf(string repository) =>
        _reports.TryGetValue(repository, out var reports) ? reports : _reports[repository] = [];
}
