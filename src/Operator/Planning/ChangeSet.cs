using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Planning;

/// <summary>The part of a change that one source makes: the manifests of a commit or a folder, or the applied objects.</summary>
internal sealed record ChangeSet
{
    private static readonly HashSet<string> ServerDomains =
    [
        .. Modules.AllKinds.Where(kind => kind.ControllerAnnotation is not null).Select(kind => kind.Domain),
    ];

    /// <inheritdoc cref="Review.TotalClusterCount"/>
    public required int TotalClusterCount { get; init; }

    public required ImmutableArray<ClusterChange> Clusters { get; init; }

    /// <summary>Null only if no cluster has a plan request.</summary>
    public required ChangePlanner? Planner { get; init; }

    /// <summary>Lists the source's other manifests. A changed Prometheus needs the routes of an unchanged Alertmanager.</summary>
    public required Func<IEnumerable<ClusterManifest>> ListUnchangedManifests { get; init; }

    /// <summary>The running clusters whose manifests this source cannot supply.</summary>
    public required ImmutableArray<ClusterKey> UnreadClusters { get; init; }

    public required ImmutableArray<Finding> Findings { get; init; }

    /// <inheritdoc cref="Review.SkippedChecks"/>
    public required ImmutableArray<string> SkippedChecks { get; init; }

    /// <inheritdoc cref="Review.Releases"/>
    public ImmutableArray<ReleaseReview> Releases { get; init; } = [];

    /// <summary>Creates a change set that has no cluster to plan.</summary>
    public static ChangeSet FromDiagnostics(IEnumerable<Finding> findings, IEnumerable<string> skippedChecks) =>
        new()
        {
            TotalClusterCount = 0,
            Clusters = [],
            Planner = null,
            ListUnchangedManifests = () => [],
            UnreadClusters = [],
            Findings = [.. findings],
            SkippedChecks = [.. skippedChecks],
        };

    /// <summary>Returns true if the cluster scrapes metrics, evaluates rules or routes alerts.</summary>
    public static bool IsServer(ClusterKey cluster) => ServerDomains.Contains(cluster.Domain);
}

/// <param name="Review">The changed fields, or the reason why the cluster cannot be planned.</param>
/// <param name="Request">Null if the cluster gets no plan.</param>
internal sealed record ClusterChange(ClusterReview Review, PlanRequest? Request = null)
{
    /// <summary>True if only the plan shows whether the change affects the cluster.</summary>
    public bool MayBeUnaffected { get; init; } = Request is { Source.ChecksOnlyRestrictions: true };

    public bool IsAffected => !MayBeUnaffected || Review.Verdict != ReviewVerdict.NothingToDo;

    public bool ChecksOnlyRestrictions => Request is { Source.ChecksOnlyRestrictions: true };

    /// <summary>True if the change can alter what a server scrapes, evaluates or routes. The cluster of a removed manifest stays.</summary>
    public bool ChangesServer =>
        ChangeSet.IsServer(Review.Cluster)
        && !ChecksOnlyRestrictions
        && Review.Change != ManifestChangeKind.Removed
        && (Review.Verdict != ReviewVerdict.NothingToDo || !Review.Fields.IsEmpty);

    public ClusterChange WithPlan(ClusterReview planned) =>
        this with
        {
            Review = planned with
            {
                Change = Review.Change,
                Fields = Review.Fields,
                Location = Review.Location,
                ChartManifest = Review.ChartManifest,
                IsDeleted = Review.IsDeleted,
            },
        };
}
