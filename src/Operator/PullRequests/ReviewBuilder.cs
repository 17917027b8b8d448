using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Charts;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>The settings of one review.</summary>
/// <param name="Environment">See <see cref="Review.Environment"/>.</param>
/// <param name="OfflineReason">The reason why live state must not be used, or null if it may be used.</param>
/// <param name="PassingVerdicts">The names of the verdicts that pass the check, or null if no rule limits them.</param>
internal sealed record ReviewOptions(string Environment, string? OfflineReason, IList<string>? PassingVerdicts)
{
    /// <summary>Local files have no author and no check that could fail.</summary>
    public static readonly ReviewOptions Local = new(Environment: "", OfflineReason: null, PassingVerdicts: null);

    /// <summary>The service account that the alert preview impersonates, as <c>NAMESPACE/NAME</c>, or null.</summary>
    public string? Account { get; init; }

    /// <summary>Null for a command, which reviews only once.</summary>
    public RetryWindow? Retries { get; init; }

    /// <summary>Returns true if a check that is skipped for a temporary cause leaves the verdict unknown.</summary>
    public bool AwaitsChecks(DateTimeOffset now) =>
        PassingVerdicts is { } names && Reconcile.Reviews.PassingVerdicts.DependOnEveryCheck(names) && Retries?.HasEnded(now) != true;
}

/// <summary>The facts that only the merge of a branch has.</summary>
internal sealed record MergeFacts(Proposal Proposal, string? HoldReason, ImmutableArray<string> Waves);

/// <summary>Builds the review of a pull request, a merge queue entry or a <c>plan</c> command. No caller amends the result.</summary>
/// <param name="previewer">Null if no cluster is planned.</param>
/// <param name="registries">Null if the image lookup is turned off.</param>
internal sealed class ReviewBuilder(AlertPreviewer? previewer, ImageRegistries? registries, TimeProvider time)
{
    private static readonly TimeSpan AwaitedPreviewInterval = TimeSpan.FromMinutes(1);

    /// <param name="merge">Null for local files.</param>
    public async Task<Review> BuildAsync(
        IReadOnlyList<ChangeSet> changeSets,
        MergeFacts? merge,
        ReviewOptions options,
        CancellationToken cancellationToken
    )
    {
        var noLookupReason = options.OfflineReason ?? (registries is null ? "imageLookup.enabled is false" : null);
        var awaitsChecks = options.AwaitsChecks(time.GetUtcNow());
        var images = new ImageCheck(new(noLookupReason is null ? registries : null, noLookupReason), time)
        {
            IsOnlyAttempt = awaitsChecks && options.Retries is null,
        };
        var changes = await PlanClustersAsync(changeSets, images, cancellationToken);
        var (alerts, skippedAlertChecks) = await PreviewAlertsAsync(changeSets, changes, merge?.Proposal, options, cancellationToken);
        var restrictionPlans = changes.Where(change => change.ChecksOnlyRestrictions).Select(change => change.Review.Plan);
        var skippedChecks = changeSets
            .SelectMany(changeSet => changeSet.SkippedChecks)
            .Union(restrictionPlans.SelectMany(plan => plan?.NotChecked ?? []))
            .Union(skippedAlertChecks.Select(reason => $"the effect on alerts: {reason}"));
        var review = new Review
        {
            Head = merge?.Proposal.Head ?? "",
            Environment = options.Environment,
            AsOf = options.OfflineReason is null ? time.GetUtcNow() : null,
            MissingLiveStateReason = options.OfflineReason,
            TotalClusterCount = changeSets.Sum(changeSet => changeSet.TotalClusterCount),
            Clusters = [.. from change in changes where change.IsAffected select change.Review],
            UnaffectedClusters =
            [
                .. from change in changes where !change.IsAffected && !change.ChecksOnlyRestrictions select change.Review,
            ],
            Alerts = alerts,
            Releases = [.. changeSets.SelectMany(changeSet => changeSet.Releases)],
            Findings = [.. changeSets.SelectMany(changeSet => changeSet.Findings)],
            SkippedChecks = [.. skippedChecks],
            Blocker = merge?.Proposal.Blocker,
            HoldReason = merge?.HoldReason,
            Waves = merge?.Waves ?? [],
            UnreadPaths = merge?.Proposal.UnreadPaths ?? [],
            ExistingErrorCount = merge?.Proposal.ErrorsBefore ?? 0,
            ResolvedWarnings = merge?.Proposal.ResolvedWarnings ?? [],
        };
        var unavailableChecks = ListUnavailableChecks(review, changes);
        options.Retries?.RecordReview(hasTemporaryFailure: !unavailableChecks.IsEmpty, time.GetUtcNow());
        return options.PassingVerdicts is { } passingVerdicts
            ? PassingVerdicts.Apply(review, passingVerdicts, awaitsChecks ? unavailableChecks : [])
            : review;
    }

    /// <summary>Lists the checks that were skipped for a temporary cause.</summary>
    private static ImmutableArray<string> ListUnavailableChecks(Review review, List<ClusterChange> changes) =>
        [
            .. changes.SelectMany(change => change.Review.Plan?.NotCheckedYet ?? []).Distinct(),
            .. from release in review.Releases
            where release.TemporaryFailure is not null
            select $"{release.Source}: {release.TemporaryFailure}",
            .. review.Alerts.TemporaryFailure is { } cause ? [$"the effect on alerts: {cause}"] : (string[])[],
        ];

    private static async Task<List<ClusterChange>> PlanClustersAsync(
        IReadOnlyList<ChangeSet> changeSets,
        ImageCheck images,
        CancellationToken cancellationToken
    )
    {
        List<ClusterChange> changes = [];
        foreach (var changeSet in changeSets)
        {
            var requests = changeSet.Clusters.Select(change => change.Request).OfType<PlanRequest>().ToList();
            var plans = requests.Count == 0 ? [] : await changeSet.Planner!.PlanAsync(requests, images, cancellationToken);
            changes.AddRange(changeSet.Clusters.Where(change => change.Request is null));
            changes.AddRange(
                changeSet.Clusters.Where(change => change.Request is not null).Zip(plans, (change, plan) => change.WithPlan(plan))
            );
        }

        return [.. changes.OrderBy(change => change.Review.Cluster)];
    }

    /// <returns>The preview, and the reasons why it does not cover the whole change.</returns>
    private async Task<(AlertPreview Alerts, List<string> AbsenceReasons)> PreviewAlertsAsync(
        IReadOnlyList<ChangeSet> changeSets,
        List<ClusterChange> changes,
        Proposal? proposal,
        ReviewOptions options,
        CancellationToken cancellationToken
    )
    {
        var changedServers = changes.FindAll(change => change.ChangesServer);
        var editedObjects = ProposedObjects.None.With(proposal is { UncheckedEdits.IsEmpty: false } ? proposal.Prerequisites : []);
        var servers =
            changedServers.Count == 0 && editedObjects.DeclaredData.IsEmpty ? [] : ListServers(changeSets, changes, editedObjects);
        if (changedServers.Count == 0 && !servers.Exists(server => server.MayChange))
        {
            return (AlertPreview.Empty, []);
        }

        if (options.OfflineReason is not null || previewer is not { IsEnabled: true })
        {
            return (AlertPreview.Empty, [options.OfflineReason ?? "alertPreview.enabled is false in the operator's configuration"]);
        }

        var unplannedServers = changedServers.Where(change => change.Request is null).Select(change => change.Review.Cluster);

        // An Alertmanager depends on no other Alertmanager, and a Prometheus on no other Prometheus.
        var unreadServers = changeSets
            .SelectMany(changeSet => changeSet.UnreadClusters)
            .Where(key => ChangeSet.IsServer(key) && changedServers.Exists(change => change.Review.Cluster.Domain != key.Domain))
            .Except(servers.Select(server => server.Key));
        List<string> reasons =
        [
            .. unplannedServers.Select(key => $"{key} has no plan"),
            .. unreadServers.Select(key => $"the input contains no valid manifest of {key}"),
        ];

        // The operator reviews each pull request on every poll. A chart that cannot be rendered now may be rendered in the next poll.
        var (cache, now) = (proposal?.Preview ?? new(), time.GetUtcNow());
        var plannedReleases = changeSets.SelectMany(changeSet => changeSet.Releases).Where(release => release.IsPlanned);
        string[] inputs = [.. servers.Select(server => $"{server.Key} {server.MayChange}"), .. plannedReleases.Select(item => item.Source)];
        var age = now - cache.Value?.Time;
        var isRetryDue = cache.Value?.Alerts.TemporaryFailure is not null && options.AwaitsChecks(now) && age >= AwaitedPreviewInterval;
        if (cache.Value is null || isRetryDue || age >= previewer.RefreshInterval || !cache.Value.Inputs.SequenceEqual(inputs))
        {
            var alerts = await Impersonation.RunAsync(options.Account, () => previewer.PreviewAsync(() => servers, cancellationToken));
            cache.Value = new(alerts, inputs, now);
        }

        return (cache.Value.Alerts, reasons);
    }

    /// <summary>A changed server is compared with its baseline, or with its running configuration if it has no baseline.</summary>
    private static List<PreviewedCluster> ListServers(
        IReadOnlyList<ChangeSet> changeSets,
        List<ClusterChange> changes,
        ProposedObjects editedObjects
    )
    {
        static PreviewedCluster Create(ClusterManifest manifest, ClusterManifest? baseline, ProposedObjects objects) =>
            new(manifest, baseline) { Objects = ManifestReferences.ListEditedObjects(manifest, objects).Any() ? objects : null };

        var plannedServers =
            from change in changes
            where change.Request is not null
            let request = change.Request!
            let manifest = request.Manifest
            let baseline = request.Inputs.Baselines.Value?.GetValueOrDefault(manifest.Key)
            select Create(manifest, change.ChangesServer ? baseline?.Manifest : manifest, request.Revision.ProposedObjects);
        var unchangedServers = changeSets
            .SelectMany(changeSet => changeSet.ListUnchangedManifests())
            .Select(manifest => Create(manifest, manifest, editedObjects));
        return [.. plannedServers.UnionBy(unchangedServers, server => server.Key).Where(server => ChangeSet.IsServer(server.Key))];
    }
}
