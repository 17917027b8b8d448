using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Previews the alerts of a trusted pull request. The preview reads only the clusters of the pull request's repository.</summary>
/// <param name="readManifests">Returns the valid manifests of a revision.</param>
/// <param name="account">The service account to impersonate, as <c>NAMESPACE/NAME</c>, or null to use the operator's own account.</param>
internal sealed class ProposalPreviewer(
    AlertPreviewer previewer,
    Func<string, IReadOnlyDictionary<ClusterKey, ClusterManifest>> readManifests,
    ILiveClusters clusters,
    string? account
)
{
    /// <summary>Reuses a recent preview of the same commits, because the operator reviews each pull request on every poll.</summary>
    public async Task<AlertPreview> PreviewAsync(
        Proposal proposal,
        PullRequestCache cache,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (cache.Preview is { } cachedPreview && now - cachedPreview.Time < previewer.RefreshInterval)
        {
            return cachedPreview.Alerts;
        }

        var alerts = await PreviewAsync(proposal, cancellationToken);
        cache.Preview = (alerts, now);
        return alerts;
    }

    public async Task<AlertPreview> PreviewAsync(Proposal proposal, CancellationToken cancellationToken)
    {
        var hasPreviewableChange = proposal.Changes.Any(change => change.Manifest is not null && previewer.CanPreview(change.Cluster));
        if (!hasPreviewableChange)
        {
            return AlertPreview.Empty;
        }

        Task<AlertPreview> BuildPreviewAsync() => previewer.PreviewAsync(() => ListClusters(proposal), cancellationToken);
        return await Impersonation.RunAsync(account, BuildPreviewAsync);
    }

    private IEnumerable<PreviewedCluster> ListClusters(Proposal proposal)
    {
        var changedKeys = proposal.Changes.Select(change => change.Cluster).ToHashSet();
        var changedClusters = proposal
            .Changes.Where(change => change.Manifest is not null)
            .Select(change => new PreviewedCluster(change.Manifest!, change.PreviousManifest));
        var unchangedManifests = readManifests(proposal.Target).Values.Where(manifest => !changedKeys.Contains(manifest.Key));
        List<PreviewedCluster> candidates =
        [
            .. changedClusters,
            .. unchangedManifests.Select(manifest => new PreviewedCluster(manifest, manifest)),
        ];
        var conflicts = clusters.FindOwnedByOthers(candidates.Select(cluster => cluster.Key));
        return candidates.Where(cluster => !conflicts.ContainsKey(cluster.Key));
    }
}
