using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// Stores the reviewed plans of the manifests in a rollout. A cluster can wait for hours after the merge, and its plan must still be
/// compared with the reviewed plan if the operator restarts in that time.
/// </summary>
internal sealed class WaitingReviews(string repository, RepositoryRecords records)
{
    private readonly string _key = $"{repository}.reviewed";

    /// <summary>The plans, keyed by the digest of their manifest.</summary>
    private Dictionary<string, ReviewedPlan> _plansByManifestDigest = [];

    /// <summary>False until the API server has allowed a read.</summary>
    private bool _isRead;

    /// <summary>Stores the plans of the given manifests, and forgets all other plans.</summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task StorePlansAsync(IEnumerable<SourcedManifest> manifests, CancellationToken cancellationToken)
    {
        if (!await TryLoadPlansOnceAsync(cancellationToken))
        {
            return;
        }

        _plansByManifestDigest = CollectPlansByDigest(manifests);
        var planGroups = _plansByManifestDigest
            .GroupBy(entry => entry.Value, entry => entry.Key)
            .Select(group => new PlanGroup(group.Key, [.. group]));
        await records.WriteRequiredAsync(_key, JsonSerializer.Serialize(planGroups), cancellationToken);
    }

    /// <returns>False if the API server denies the read.</returns>
    private async Task<bool> TryLoadPlansOnceAsync(CancellationToken cancellationToken)
    {
        if (_isRead)
        {
            return true;
        }

        var (text, isDenied) = await records.TryReadAsync(_key, cancellationToken);
        if (isDenied)
        {
            return false;
        }

        _plansByManifestDigest = ParsePlans(text);
        _isRead = true;
        return true;
    }

    private Dictionary<string, ReviewedPlan> CollectPlansByDigest(IEnumerable<SourcedManifest> manifests)
    {
        Dictionary<string, ReviewedPlan> plansByDigest = [];
        foreach (var manifest in manifests)
        {
            if (RestorePlan(manifest).ManifestRevision.ReviewedPlan is { } plan)
            {
                plansByDigest.TryAdd(ComputeDigest(manifest.Manifest), plan);
            }
        }

        return plansByDigest;
    }

    /// <summary>Adds the stored plan to a manifest that this process has not reviewed itself.</summary>
    public SourcedManifest RestorePlan(SourcedManifest manifest)
    {
        if (manifest.ManifestRevision.ReviewedPlan is not null || _plansByManifestDigest.Count == 0)
        {
            return manifest;
        }

        var storedPlan = _plansByManifestDigest.GetValueOrDefault(ComputeDigest(manifest.Manifest));
        return storedPlan is null ? manifest : new(manifest.Manifest, manifest.ManifestRevision with { ReviewedPlan = storedPlan });
    }

    /// <summary>The digest covers all fields, because any later edit of the manifest overrides the review.</summary>
    private static string ComputeDigest(ClusterManifest manifest) =>
        ContentDigest.Compute(manifest.Fields.SelectMany(entry => new[] { entry.Key, entry.Value }).Prepend($"{manifest.Key}"))[..10];

    private static Dictionary<string, ReviewedPlan> ParsePlans(string? text)
    {
        // A damaged record counts as missing, like every other record. The next write replaces it.
        var groups = StoredJson.TryDeserialize<PlanGroup?[]>(text) ?? [];
        Dictionary<string, ReviewedPlan> plansByDigest = [];
        foreach (var group in groups.OfType<PlanGroup>().Where(group => group is { Plan: not null, Manifests: not null }))
        {
            foreach (var digest in group.Manifests.OfType<string>())
            {
                plansByDigest.TryAdd(digest, group.Plan);
            }
        }

        return plansByDigest;
    }

    internal sealed record PlanGroup(
        [property: JsonPropertyName("Plan")] ReviewedPlan Plan,
        [property: JsonPropertyName("Manifests")] string[] Manifests
    );
}
