using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.Planning.Charts;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.Repositories.Evaluation;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Cli.Planning;

/// <summary>Implements <c>plan PATH</c>, which shows the effect of committing a local folder.</summary>
/// <param name="simulatedLoss">The failure to simulate before planning, or null to plan without a simulated failure.</param>
internal sealed class FolderPlan(LocalFolder localFolder, CommandResult result, Loss? simulatedLoss, Terminal terminal, FolderCharts charts)
{
    private const string FolderOnlyReason = "this plan reads only the folder. Use plan --revision";

    /// <summary>Plans each manifest in the folder, using the settings of the operator that manages its cluster.</summary>
    public async Task AddPlansToResultAsync(PlanningOptions options, ParseResult parsed, CancellationToken cancellationToken)
    {
        var hasPlannedClusters = false;
        var operators = await options.GroupByOperatorAsync(parsed, localFolder.ListClusters(), cancellationToken);
        foreach (var operatorClusters in operators)
        {
            bool IsManagedByOperator(ClusterKey cluster) => operators.Count == 1 || operatorClusters.Clusters.Contains(cluster);

            using var shards = operatorClusters.Operator;
            var configuration = await options.ReadConfigurationAsync(parsed, shards, cancellationToken);
            var status = await shards.ReadStatusAsync(cancellationToken).ReturnNullOnFailureAsync();
            CopyRenderModesFromOperator(configuration, status);
            var folder = FolderManifests.ReadFromFolder(localFolder, configuration, status?.Clusters ?? []);
            if (operators.Count == 1 && IsApply(folder, configuration, status))
            {
                await new AppliedPlan(localFolder.Read(), namespaceOption: null, result, terminal).AddToResultAsync(
                    configuration,
                    status,
                    cancellationToken
                );
                return;
            }

            if (folder is { Location: null, Manifests.IsEmpty: false } && status is not null && File.Exists(localFolder.Path))
            {
                result.Warnings.Add(DescribeApply(configuration));
            }

            result.Warnings.AddRange(StaleCheckout.FindWarnings(localFolder.Path, folder.Files, folder.Location, status));
            folder = folder with
            {
                Manifests = folder.Manifests.RemoveAll(manifest => !IsManagedByOperator(manifest.Cluster)),
                Findings = folder.Findings.RemoveAll(finding => finding.Subject is { } subject && !IsManagedByOperator(subject)),
            };
            var hasClustersToPlan = !folder.Manifests.IsEmpty || !folder.RemovedClusters.IsEmpty;
            if (hasClustersToPlan)
            {
                hasPlannedClusters = true;
                await AddLivePlansAsync(folder, configuration, status, cancellationToken);
            }
            else if (folder.Findings.Any(finding => finding.Severity == FindingSeverity.Error))
            {
                var builder = new ReviewBuilder(previewer: null, registries: null, TimeProvider.System);
                var errors = ChangeSet.FromDiagnostics(folder.Findings, []);
                result.Add(await builder.BuildAsync([errors], merge: null, ReviewOptions.Local, cancellationToken));
            }
            else
            {
                result.Findings.AddRange(folder.Findings);
            }
        }

        var hasPlansOrErrors = hasPlannedClusters || result.Findings.Exists(finding => finding.Severity == FindingSeverity.Error);
        if (!hasPlansOrErrors)
        {
            result.Problems.Add(new(Verdict.Unknown, $"cannot create a plan: {localFolder.Path} contains no cluster manifests"));
        }
    }

    /// <summary>A copy of manifests that Git manages is planned as a commit, even outside a clone.</summary>
    private bool IsApply(FolderManifests folder, OperatorConfiguration configuration, OperatorStatusDto? status)
    {
        bool IsManagedByGit(SourcedManifest item) =>
            status?.Clusters?.Exists(report => report.Cluster == $"{item.Cluster}" && !report.IsApplied()) == true;
        var isForGit = folder.Location is null
            ? folder.Manifests.Any(IsManagedByGit) && folder.Manifests.All(IsManagedByGit)
            : IsTracked(folder);
        return configuration.AppliedObjects.Enabled && !isForGit && simulatedLoss is null && !charts.HasOutput;
    }

    private static bool IsTracked(FolderManifests folder) =>
        !folder.Files.IsEmpty
        || !folder.RemovedClusters.IsEmpty
        || folder.Findings.Any(finding => finding.Severity == FindingSeverity.Error);

    private static string DescribeApply(OperatorConfiguration configuration) =>
        "This plan assumes that you commit the file. "
        + (
            configuration.AppliedObjects.Enabled
                ? "To plan kubectl apply, which changes no cluster that a repository defines, specify --namespace."
                : "The operator ignores kubectl apply, because appliedObjects.enabled is false."
        );

    /// <param name="status">The status of the running operator, or null if it does not respond.</param>
    private async Task AddLivePlansAsync(
        FolderManifests folder,
        OperatorConfiguration configuration,
        OperatorStatusDto? status,
        CancellationToken cancellationToken
    )
    {
        var hasRepositories = configuration.Repositories.Count > 0;
        var hasWindows = configuration.Repositories.Any(repository => repository.MaintenanceWindows.Count > 0);

        // Plan only the local folder, without the configured repositories.
        var scopes = new RepositoryScopes(configuration.Scopes);
        configuration.Repositories = [];
        await using var session = await LiveClusterSession.BeginAsync(configuration, terminal, cancellationToken);
        var originsByCluster = session.DomainsByName.Values.SelectMany(domain => domain.ManagedClusters).ToDictionary();
        var clusters = folder.Manifests.Select(item => item.Cluster).ToHashSet();
        var takeovers =
            from item in folder.Manifests
            where ClusterOwners.RequestsTakeover(item.Manifest)
            where originsByCluster.GetValueOrDefault(item.Cluster)?.Repository == AppliedSource.Url
            select item.Cluster;
        var offers = (await session.Applied.LoadOffersAsync(clusters.Contains, cancellationToken)).Union(takeovers);
        var syncCheck = new FolderSyncCheck(scopes, originsByCluster.ExceptBy(offers, entry => entry.Key).ToDictionary());
        result.Warnings.AddRange(
            from key in clusters.Except(offers)
            where folder.Location is null && originsByCluster.GetValueOrDefault(key)?.Repository == AppliedSource.Url
            select $"This plan assumes a commit, but an applied object created {key}. To plan an apply, specify --namespace."
        );
        var knownOrigins = session.DomainsByName.Values.SelectMany(domain => domain.KnownOrigins);
        var outcome = syncCheck.PredictSyncOutcome(folder, status?.Clusters ?? [], knownOrigins);
        var reports = status?.Reports ?? [];
        var mayMissRemovals = status is null && folder.Location is not null && originsByCluster.Keys.Except(clusters).Any();
        var folderToPlan = folder with { Manifests = outcome.SelectManifestsForPlans(folder.Manifests) };
        var chartReview = await charts.ReviewAsync(folderToPlan, status, session, cancellationToken);
        var objects = ProposedObjects.None.With(folder.Prerequisites.Concat(chartReview.Prerequisites));
        var links = ClusterLink.ListEssential([.. folder.Manifests.Select(item => item.Manifest)], after: []);
        PlanRequest CreateRequest(SourcedManifest item)
        {
            var repository = folder.Location?.FindRepository(item.Manifest.Entry.Path);
            var mayBeLost = hasRepositories && !originsByCluster.ContainsKey(item.Cluster);
            var inputs = new PlanInputs
            {
                Baselines = new(null, FolderOnlyReason),
                Statuses = new(RecordedClusterStatuses.None, mayBeLost ? FolderOnlyReason : null),
                Objects = new(objects, FolderOnlyReason),
                Links = links,
                Windows =
                    repository is null && hasWindows
                        ? new(null, "the folder is not in a clone of a configured repository")
                        : new(new MaintenanceWindows(repository?.Windows ?? [], TimeProvider.System)),
                Halts = FindHalts(repository, status, session.StopReason),
            };
            return new(chartReview.Find(item.Cluster)?.Manifest ?? item.Manifest, item.ManifestRevision, inputs);
        }

        var requests = folderToPlan
            .Manifests.Where(item => chartReview.Find(item.Cluster)?.CanBePlanned != false)
            .Select(CreateRequest)
            .ToList();
        var unplannedClusters = ListUnplannedClusters(outcome, reports, chartReview);
        string[] skippedChecks =
        [
            .. mayMissRemovals ? ["whether manifests were removed from the folder. The operator does not respond"] : (string[])[],
            .. syncCheck.DescribeSkippedChecks(folderToPlan, configuration.Limits.ClustersChangedAtOnce),
            .. charts.SkippedChecks,
            .. from item in folderToPlan.Manifests
            where ChangeSet.IsServer(item.Cluster) && ManifestReferences.ListEditedObjects(item.Manifest, objects).Any()
            select $"whether the folder changes a Secret or ConfigMap of {item.Cluster}: {FolderOnlyReason}",
        ];
        var diagnostics = chartReview.AddTo(ChangeSet.FromDiagnostics([.. folder.Findings, .. outcome.ConflictErrors], skippedChecks));
        var unplannedChanges = diagnostics with
        {
            TotalClusterCount = unplannedClusters.Length,
            Clusters = unplannedClusters,
            Releases = charts.HasOutput ? [] : diagnostics.Releases,
        };
        var liveResults = new LiveResults(session, result, simulatedLoss);
        if (simulatedLoss is not null)
        {
            result.AddWithoutHeadline(
                await session.Reviews.BuildAsync([unplannedChanges], merge: null, ReviewOptions.Local, cancellationToken)
            );
            await liveResults.AddDriftOrLossPlansAsync(requests, cancellationToken);
            return;
        }

        // The alert preview also needs the servers that the folder does not define.
        var noApply = new AppliedChange(RenderedChange.Empty, ProposedObjects.None, AppliedPlan.DescribeError) { GitClusters = clusters };
        ChangeSet[] changeSets =
        [
            unplannedChanges,
            liveResults.CreateChangeSet(requests, reports),
            .. clusters.Any(ChangeSet.IsServer) ? [await session.Applied.ReadChangesAsync(noApply, cancellationToken)] : (ChangeSet[])[],
        ];
        result.Add(await session.Reviews.BuildAsync(changeSets, merge: null, ReviewOptions.Local, cancellationToken));
    }

    private static PlanInput<string[]> FindHalts(RepositoryConfiguration? repository, OperatorStatusDto? status, string? stopReason)
    {
        var report = status?.Repositories?.FirstOrDefault(candidate => candidate.Name == repository?.Name);
        var isRejected = report is { IsRewritten: true } or { ErrorKind: nameof(SyncErrorKind.Distrusted) };
        var absenceReason = repository is not null && status is null ? "the operator does not respond" : null;
        return new(PlanInputs.ListHalts(stopReason, isRejected ? report!.Error : null), absenceReason);
    }

    /// <summary>Lists the removed and the replaced clusters, and the servers whose charts prevent a plan.</summary>
    private static ImmutableArray<ClusterChange> ListUnplannedClusters(
        RevisionOutcome outcome,
        IEnumerable<ClusterReport> reports,
        ChartReview chartReview
    )
    {
        var orphanKeys = reports.Where(report => report.Phase == ClusterPhase.Orphaned).Select(report => report.Cluster);
        var replacedKeys = outcome.Renames.Select(rename => rename.Former).Except(orphanKeys);
        return
        [
            .. outcome.RemovedKeys.Union(replacedKeys).Select(key => new ClusterChange(new(key, ManifestChangeKind.Removed, Fields: []))),
            .. from effect in chartReview.Effects
            where effect.Error is not null
            select new ClusterChange(new(effect.Manifest.Key, ManifestChangeKind.Changed, Fields: [], Error: effect.Error)),
        ];
    }

    /// <summary>Only the running operator knows whether it has kept the render mode <c>plain</c> for a repository.</summary>
    private static void CopyRenderModesFromOperator(OperatorConfiguration configuration, OperatorStatusDto? status)
    {
        foreach (var repository in configuration.Repositories)
        {
            var repositoryStatus = status?.Repositories?.FirstOrDefault(report => report.Name == repository.Name);
            if (repository.Render == RenderMode.Auto && repositoryStatus is { ReadPlain: true })
            {
                repository.Render = RenderMode.Plain;
            }
        }
    }
}
