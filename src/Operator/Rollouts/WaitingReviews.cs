using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// Stores the reviewed plans of the manifests in a rollout. A cluster can wait for hours after the merge, and its plan must still be
/// compared with the reviewed plan if the operator restarts in that time.
/// </summary>
internal sealed class WaitingReviews(string repository, RepositoryRecords records)
{
    private readonly string _key = $"{repository}.reviewed";

    /// <summary>The plans, keyed by the digest of their manifest.</summary>
    private Dictionary<string, ReviewedPlan> _plans = [];

    /// <summary>False until the API server has allowed a read.</summary>
    private bool _isRead;

    /// <summary>Stores the plans of the given manifests, and forgets all other plans.</summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task StorePlansAsync(IEnumerable<SourcedManifest> manifests, CancellationToken cancellationToken)
    {
        if (!_isRead)
        {
            var (text, isDenied) = await records.TryReadAsync(_key, cancellationToken);
            if (isDenied)
            {
                return;
            }

            _plans = ParsePlans(text);
            _isRead = true;
        }

        _plans = IndexByDigest(
            from manifest in manifests
            let plan = RestorePlan(manifest).Source.Reviewed
            where plan is not null
            select (ComputeDigest(manifest.Manifest), plan)
        );
        var groups = _plans.GroupBy(entry => entry.Value, entry => entry.Key).Select(group => new PlanGroup(group.Key, [.. group]));
        await records.StoreAsync(_key, JsonSerializer.Serialize(groups), cancellationToken);
    }

    /// <summary>Adds the stored plan to a manifest that this process has not reviewed itself.</summary>
    public SourcedManifest RestorePlan(SourcedManifest manifest) =>
        manifest.Source.Reviewed is null && _plans.Count > 0 && _plans.TryGetValue(ComputeDigest(manifest.Manifest), out var plan)
            ? new(manifest.Manifest, manifest.Source with { Reviewed = plan })
            : manifest;

    /// <summary>The digest covers all fields, because any later edit of the manifest overrides the review.</summary>
    private static string ComputeDigest(ClusterManifest manifest) =>
        ContentDigest.Compute(manifest.Fields.SelectMany(entry => new[] { entry.Key, entry.Value }).Prepend($"{manifest.Key}"))[..10];

    private static Dictionary<string, ReviewedPlan> ParsePlans(string? text)
    {
        // A damaged record counts as missing, like every other record. The next write replaces it.
        var groups = StoredJson.TryDeserialize<PlanGroup?[]>(text) ?? [];
        return IndexByDigest(
            groups
                .Where(group => group is { Plan: not null, Manifests: not null })
                .SelectMany(group => group!.Manifests.OfType<string>().Select(digest => (digest, group.Plan)))
        );
    }

    private static Dictionary<string, ReviewedPlan> IndexByDigest(IEnumerable<(string Digest, ReviewedPlan Plan)> plans) =>
        plans.DistinctBy(entry => entry.Digest).ToDictionary();

    internal sealed record PlanGroup(
        [property: JsonPropertyName("Plan")] ReviewedPlan Plan,
        [property: JsonPropertyName("Manifests")] string[] Manifests
    );
}
