using System.Runtime.CompilerServices;
using GitOpsOperator.Operator.Planning.Charts;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.Repositories;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Finds the Helm releases that a pull request changes, and the clusters that read their objects.</summary>
internal sealed class ChartReviewer(
    RepositoryCharts charts,
    Proposals proposals,
    ILiveClusters clusters,
    TimeProvider time,
    AppliedReviewer? applied = null
)
{
    /// <summary>After this time, a failed download is retried and a version range is resolved again.</summary>
    private static readonly TimeSpan ReleaseLifetime = TimeSpan.FromMinutes(2);

    /// <summary>Each entry ends with its proposal, because every poll reviews the open pull requests again.</summary>
    private readonly ConditionalWeakTable<object, CachedReleases> _releasesByProposal = [];

    public AppliedReviewer? Applied => applied;

    /// <param name="offlineReason">The reason why live state must not be used, or null if it may be used.</param>
    /// <param name="describeError">Returns the message for an error that affects only one cluster, or null if the error is fatal.</param>
    public async Task<ChartReview> ReviewAsync(
        Proposal proposal,
        string? offlineReason,
        Func<ClusterKey, Exception, string?> describeError,
        CancellationToken cancellationToken
    )
    {
        var manifests = proposal.Blocker is null ? proposals.ListMergedManifests(proposal) : [];
        var review = await ReadReleasesAsync(proposal, manifests, offlineReason, cancellationToken);
        if (review.SearchError is { } searchError)
        {
            var followers = manifests.Where(manifest => manifest.AwaitsSpec);
            var reason = $"cannot tell whether its Helm release changes: {searchError}";
            return review with { Effects = [.. followers.Select(manifest => new ChartEffect(manifest) { Error = reason })] };
        }

        if (review.Releases.IsEmpty || offlineReason is not null)
        {
            return review with { Effects = [.. manifests.Select(manifest => ChartEffect.Guess(manifest, review.Releases))] };
        }

        var conflicts = clusters.FindOwnedByOthers(manifests);
        List<ChartEffect> effects = [];
        var candidates = manifests.Where(manifest => charts.IsEnabled || manifest.AwaitsSpec);
        foreach (var manifest in candidates.ExceptBy(conflicts.Keys, manifest => manifest.Key))
        {
            try
            {
                effects.Add(await clusters.PredictChartEffectAsync(manifest, review.Releases, cancellationToken));
            }
            catch (Exception error) when (describeError(manifest.Key, error) is { } message)
            {
                effects.Add(new(manifest) { Error = message });
            }
        }

        return review with
        {
            Effects = [.. effects],
        };
    }

    /// <summary>
    /// Lists the followed servers that a merged commit may change through a release. It needs neither Helm nor the review, so the result
    /// is the same after a direct push or a restart.
    /// </summary>
    public List<ClusterKey> ListPendingFollowers(Proposal proposal)
    {
        var manifests = proposal.Blocker is null ? proposals.ListMergedManifests(proposal) : [];
        var followers = manifests.Where(manifest => manifest.AwaitsSpec).Select(manifest => manifest.Key).ToList();
        try
        {
            var releases = followers.Count == 0 ? [] : charts.List(proposals.PairRevisions(proposal));
            return followers.FindAll(follower =>
                releases.Any(release => release.MayBeIn(follower.Namespace) || release.MaySupply(follower))
            );
        }
        catch (Exception error) when (error is IOException or OverBudgetException)
        {
            // Without the releases, no follower is known to be done.
            return followers;
        }
    }

    private async Task<ChartReview> ReadReleasesAsync(
        Proposal proposal,
        List<ClusterManifest> manifests,
        string? offlineReason,
        CancellationToken cancellationToken
    )
    {
        var maySupplyAppliedClusters = applied is { IsEnabled: true } && proposal.Blocker is null;
        if (
            !maySupplyAppliedClusters
            && !proposal.MayAffectOnlySelectedResources
            && !manifests.Exists(manifest => charts.IsEnabled || manifest.AwaitsSpec)
        )
        {
            return ChartReview.None;
        }

        var isCached = _releasesByProposal.TryGetValue(proposal.Identity, out var cached) && cached.OfflineReason == offlineReason;
        if (isCached && !(cached!.ExpiresAt <= time.GetUtcNow()))
        {
            return cached.Review;
        }

        ChartReview review;
        try
        {
            review = new(await charts.ReadAsync(proposals.PairRevisions(proposal), offlineReason, cancellationToken), Effects: []);
        }
        catch (Exception error) when (error is IOException or OverBudgetException)
        {
            review = ChartReview.None with { SearchError = error.Message.TrimEnd('.') };
        }

        review = review with { Kustomizations = maySupplyAppliedClusters ? applied!.ListKustomizations(proposal) : [] };
        var hasFailed = review.SearchError is not null || review.Kustomizations.Any(source => source.After is null);
        var canChange = hasFailed || (charts.IsEnabled && offlineReason is null && !review.Releases.IsEmpty);
        _releasesByProposal.AddOrUpdate(
            proposal.Identity,
            new(review, offlineReason, canChange ? time.GetUtcNow() + ReleaseLifetime : null)
        );
        return review;
    }

    private sealed record CachedReleases(ChartReview Review, string? OfflineReason, DateTimeOffset? ExpiresAt);
}
