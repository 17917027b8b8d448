using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Planning;

internal sealed record PlanRequest(ClusterManifest Manifest, ManifestRevision Source, PlanInputs Inputs)
{
    public ManifestRevision Revision => Inputs.ApplyTo(Source, Manifest.Key);
}

/// <summary>Plans all clusters of one change, for a pull request or for the <c>plan</c> command.</summary>
/// <param name="reportError">Returns the message for an error that affects only one cluster, or null if the error is fatal.</param>
internal sealed class ChangePlanner(
    Func<ClusterManifest, ManifestRevision, CancellationToken, Task<PlanAndDrift>> planCluster,
    Func<ClusterKey, Exception, string?> reportError
)
{
    /// <returns>One result for each request, in the same order.</returns>
    public async Task<List<ClusterReview>> PlanAsync(IReadOnlyList<PlanRequest> requests, CancellationToken cancellationToken)
    {
        var reviews = await PlanWithFreedQuotaAsync(requests, cancellationToken);
        ImmutableArray<PlanForecast> plans = [.. reviews.Select(review => review.Plan).OfType<PlanForecast>()];
        var plannedIndexes = Enumerable.Range(0, reviews.Count).Where(index => reviews[index].Plan is not null).ToList();
        foreach (var (index, plan) in plannedIndexes.Zip(plans))
        {
            var review = reviews[index] with { Plan = requests[index].Inputs.AddNotes(SharedQuotas.Check(plan, plans)) };
            reviews[index] = await RunOrRecordErrorAsync(
                review,
                () => CompareWithBaselineAsync(review, requests[index], cancellationToken)
            );
        }

        return reviews;
    }

    /// <summary>Plans each cluster, and plans it again if another cluster frees a part of their quota.</summary>
    private async Task<List<ClusterReview>> PlanWithFreedQuotaAsync(
        IReadOnlyList<PlanRequest> requests,
        CancellationToken cancellationToken
    )
    {
        Task<ClusterReview> ReviewAsync(PlanRequest request)
        {
            var review = new ClusterReview(request.Manifest.Key, ManifestChangeKind.Changed, Fields: []);
            return RunOrRecordErrorAsync(review, () => AddPlanAsync(review, request, cancellationToken));
        }

        List<ClusterReview> reviews = [];
        foreach (var request in requests)
        {
            reviews.Add(await ReviewAsync(request));
        }

        var independentPlans = reviews.Select(review => review.Plan).OfType<PlanForecast>().ToList();
        foreach (var (index, request) in requests.Index())
        {
            var needsQuota = reviews[index].Plan is { } plan && (plan.IsStopped || plan.QuotaDemands.Any(demand => demand.Needed > 0));
            if (needsQuota && SharedQuotas.ListFreedByOthers(request.Manifest.Key, independentPlans) is [_, ..] freed)
            {
                var objects = request.Inputs.Objects with { Value = request.Revision.ProposedObjects with { Freed = freed } };
                reviews[index] = await ReviewAsync(request with { Inputs = request.Inputs with { Objects = objects } });
            }
        }

        return reviews;
    }

    private async Task<ClusterReview> RunOrRecordErrorAsync(ClusterReview review, Func<Task<ClusterReview>> stage)
    {
        try
        {
            return await stage();
        }
        catch (Exception error) when (reportError(review.Cluster, error) is { } message)
        {
            return review with { Plan = null, PlanAfterApproval = null, Error = message };
        }
    }

    private async Task<ClusterReview> AddPlanAsync(ClusterReview review, PlanRequest request, CancellationToken cancellationToken)
    {
        var (plan, drifts) = await planCluster(request.Manifest, request.Revision, cancellationToken);
        PlanForecast? planAfterApproval = null;
        if (request.Source.IsProposal && plan.Stop?.Approval is { } approval)
        {
            (planAfterApproval, _) = await planCluster(WithApproval(request.Manifest, approval), request.Revision, cancellationToken);
        }

        // The differences that the change itself introduces are not drift.
        var driftFacts = drifts.Select(drift => drift.Fact).Where(fact => fact.IsDrift);
        return review with { Plan = plan, PlanAfterApproval = planAfterApproval, Drift = [.. driftFacts] };
    }

    /// <summary>
    /// Determines whether the change is responsible for the plan's blocker and skipped resources. The cluster's current report is not a
    /// reliable baseline, because the cluster may be on an older commit or belong to another shard.
    /// </summary>
    private async Task<ClusterReview> CompareWithBaselineAsync(
        ClusterReview review,
        PlanRequest request,
        CancellationToken cancellationToken
    )
    {
        var plan = review.Plan!;
        var baseline = request.Inputs.Baselines.Value?.GetValueOrDefault(review.Cluster);
        if (baseline is null || plan is { IsStopped: false, Skipped.IsEmpty: true })
        {
            return review with { Skipped = plan.Skipped };
        }

        var revision = request.Revision with { ProposedObjects = ProposedObjects.None };
        var (baselinePlan, _) = await planCluster(baseline.Manifest, revision, cancellationToken);
        if (!plan.Skipped.IsEmpty && baselinePlan is { Verdict: PlanVerdict.Unknown, Stop: { } failure })
        {
            return review with { Error = failure.Reason };
        }

        return review with
        {
            Plan = ExistingBlocker.MarkIfUnrelated(plan, baselinePlan, baseline.Changes),
            Skipped = SkippedByChange.FindNewlySkippedResources(baseline.Changes, baselinePlan.Skipped, plan.Skipped),
        };
    }

    private static ClusterManifest WithApproval(ClusterManifest manifest, string approval) =>
        manifest with
        {
            Annotations = manifest.Annotations.SetItem(
                ClusterManifest.ApprovalAnnotation,
                string.Join(' ', manifest.Approvals.Append(approval))
            ),
        };
}
